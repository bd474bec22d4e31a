/**
 * Network coordinates, carried by the acks of direct pings and remembered per member.
 *
 * Deviation: the own coordinate is written to the snapshot, so that estimates are good right after
 * a restart. The reference stopped doing so in 2017 and ignores such lines.
 *
 * Source: Serf specification §16 rules 4 to 6.
 */
import type { Member as SwimMember } from "@x/swim";
import { WireError } from "@x/swim/wire";
import {
  areCompatible,
  CoordinateClient,
  defaultVivaldiOptions,
  estimatedRttSeconds,
  type Coordinate,
} from "@x/vivaldi";
import type { SerfContext } from "./serf-context.ts";
import { attempt } from "./wire/message-codec.ts";
import { decodePingPayload, encodePingPayload } from "./wire/ping-payload.ts";

/** How often the own coordinate is written to the snapshot. */
const RECORD_INTERVAL_MS = 60_000;

/** The own coordinate, and the last known one of each member of the table. */
export class CoordinateExchange {
  readonly #context: SerfContext;
  readonly #client: CoordinateClient;
  readonly #byName = new Map<string, Coordinate>();
  #payload: Uint8Array | undefined;
  #encodedCoordinate: Coordinate | undefined;
  #recordedAtMs = -Infinity;

  constructor(context: SerfContext) {
    this.#context = context;
    this.#client = new CoordinateClient(defaultVivaldiOptions, () => context.random());
    const recovered = context.environment.recovered?.coordinate;
    if (recovered !== undefined) this.#client.restore(recovered);
  }

  /** Own coordinate. */
  get localCoordinate(): Coordinate {
    return this.#client.coordinate;
  }

  /** How often the own coordinate was reset to the origin. */
  get resetCount(): number {
    return this.#client.stats.resets;
  }

  /** The coordinate of a member, if known. The own one is always known. */
  coordinateOf(name: string): Coordinate | undefined {
    return name === this.#context.name ? this.#client.coordinate : this.#byName.get(name);
  }

  /** Estimated round-trip time in milliseconds between two members whose coordinates are known. */
  rttMs(from: string, to: string): number | undefined {
    const a = this.coordinateOf(from);
    const b = this.coordinateOf(to);
    if (a === undefined || b === undefined || !areCompatible(a, b)) return undefined;
    return estimatedRttSeconds(a, b) * 1_000;
  }

  /** The payload of the next ack. It is encoded again only after the coordinate has moved. */
  ackPayload(): Uint8Array {
    const { coordinate } = this.#client;
    if (this.#payload === undefined || this.#encodedCoordinate !== coordinate) {
      this.#payload = encodePingPayload(coordinate);
      this.#encodedCoordinate = coordinate;
    }
    return this.#payload;
  }

  handlePing(member: SwimMember, rttMs: number, payload: Uint8Array, nowMs: number): void {
    if (payload.length === 0) return;
    const { name } = member;
    const coordinate = attempt(() => decodePingPayload(payload));
    if (coordinate instanceof WireError) {
      this.#context.report({ kind: "coordinate-rejected", name, message: coordinate.message });
      return;
    }
    const before = this.#client.coordinate;
    if (rttMs === 0) this.#context.measure("coordinate-zero-rtt", 1);
    const outcome = this.#client.observe(name, coordinate, rttMs / 1_000);
    if (outcome.kind === "rejected") {
      this.#context.report({ kind: "coordinate-rejected", name, message: outcome.reason });
      return;
    }
    const movedMs = estimatedRttSeconds(before, this.#client.coordinate) * 1_000;
    this.#context.measure("coordinate-moved-ms", movedMs);
    // Only members of the table are kept, so this map cannot grow larger than the table.
    if (this.#context.registry.find(name) !== undefined) this.#byName.set(name, coordinate);
    if (nowMs - this.#recordedAtMs < RECORD_INTERVAL_MS) return;
    this.#recordedAtMs = nowMs;
    this.#context.snapshot?.recordCoordinate(this.#client.coordinate);
  }

  /** A member was erased. */
  forget(name: string): void {
    this.#byName.delete(name);
    this.#client.forget(name);
  }
}
