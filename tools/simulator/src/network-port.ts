/** The interface between the simulated network and its members, plus address lookup. */
import type { DatagramFailure, Endpoint, StreamEvent } from "./protocol-core.ts";
import type { SeededRandom } from "./seeded-random.ts";
import type { Traffic } from "./traffic-counters.ts";

/**
 * The part of a simulated TCP connection that `SimulatedMember` needs in order to deliver the
 * connection's events to its core.
 */
export interface StreamHandle {
  /**
   * Whether the core should still receive this stream's events. It becomes false when the core
   * closes or resets the stream, or when the stream fails.
   */
  readonly deliversEvents: boolean;
  /** Notifies the stream that the core has handled an event. */
  handleDelivered(event: StreamEvent): void;
}

/** A member as the network sees it: a kernel and a process, either of which may be down. */
export interface NetworkPort {
  /** The member's zero-based index, in the order that members were added. */
  readonly index: number;
  readonly name: string;
  readonly endpoint: Endpoint;
  /** Whether the machine is up, in which case its kernel responds to TCP packets. */
  readonly isMachineUp: boolean;
  /** Whether the process exists. A paused process counts as up. */
  readonly isProcessUp: boolean;
  /** The random generator that decides loss and latency for this member's outgoing packets. */
  readonly random: SeededRandom;
  readonly traffic: Traffic;
  /** Delivers a datagram. Returns false if it was dropped because the socket buffer is full. */
  receiveDatagram(bytes: Uint8Array, source: Endpoint): boolean;
  receiveDatagramFailure(failure: DatagramFailure): void;
  receiveStreamEvent(event: StreamEvent, stream: StreamHandle): void;
}

/** Maps addresses and ports to members. */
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

  /** Returns any one member that has this IP address, regardless of its port. */
  anyAt(address: string): NetworkPort | undefined {
    return this.#byAddress.get(address)?.values().next().value;
  }
}
