/** The interface between the network and its members, and their addresses. */
import type { DatagramFailure, Endpoint, StreamEvent } from "./protocol-core.ts";
import type { SeededRandom } from "./seeded-random.ts";
import type { Traffic } from "./traffic-counters.ts";

/** What a member needs to know about a stream when it passes events to its core. */
export interface StreamHandle {
  /** Whether the core still gets events: not after it has closed or reset the stream, or after a failure. */
  readonly isHeard: boolean;
  /** The core was given the event. */
  handleDelivered(event: StreamEvent): void;
}

/** What the network needs from a member: its kernel, and its process, if it runs. */
export interface NetworkPort {
  /** The number of the member, from 0, in the order in which they were added. */
  readonly index: number;
  readonly name: string;
  readonly endpoint: Endpoint;
  /** Whether the machine runs, so that its kernel answers. */
  readonly isMachineUp: boolean;
  /** Whether the process runs, also if it is paused. */
  readonly isProcessUp: boolean;
  /** Random numbers for everything that this member sends. */
  readonly random: SeededRandom;
  readonly traffic: Traffic;
  /** @returns false if its buffer is full and the datagram is lost. */
  receiveDatagram(bytes: Uint8Array, source: Endpoint): boolean;
  receiveDatagramFailure(failure: DatagramFailure): void;
  receiveStreamEvent(event: StreamEvent, stream: StreamHandle): void;
}

/** Finds the member behind an address and port. */
export class AddressBook {
  readonly #byAddress = new Map<string, Map<number, NetworkPort>>();

  /** @throws {RangeError} if another member has this address and port. */
  attach(endpoint: Endpoint, port: NetworkPort): void {
    const ports = this.#byAddress.get(endpoint.address) ?? new Map<number, NetworkPort>();
    const other = ports.get(endpoint.port);
    if (other !== undefined && other !== port) {
      throw new RangeError(`${endpoint.address}:${endpoint.port} is taken by ${other.name}`);
    }
    ports.set(endpoint.port, port);
    this.#byAddress.set(endpoint.address, ports);
  }

  detach(endpoint: Endpoint): void {
    const ports = this.#byAddress.get(endpoint.address);
    ports?.delete(endpoint.port);
    if (ports?.size === 0) this.#byAddress.delete(endpoint.address);
  }

  portAt(endpoint: Endpoint): NetworkPort | undefined {
    return this.#byAddress.get(endpoint.address)?.get(endpoint.port);
  }

  /** Any member on the machine with this address. */
  anyAt(address: string): NetworkPort | undefined {
    return this.#byAddress.get(address)?.values().next().value;
  }
}
