/**
 * Piggybacks Vivaldi network coordinates on the acks of direct pings, and caches each peer's
 * coordinate. The counterpart in HashiCorp Serf is `ping_delegate.go`.
 *
 * Deviation: the local coordinate is saved in the snapshot, so that estimates are accurate right
 * after a restart. HashiCorp Serf stopped saving it in 2017, and ignores coordinate lines in a
 * snapshot.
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

/** The minimum interval between writes of the local coordinate to the snapshot. */
const RECORD_INTERVAL_MS = 60_000;

/** Tracks the local coordinate and the last known coordinate of each peer. */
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

  get localCoordinate(): Coordinate {
    return this.#client.coordinate;
  }

  /** The number of times that the local coordinate was reset to the origin. */
  get resetCount(): number {
    return this.#client.stats.resets;
  }

  /** Returns a member's coordinate, if known. The local coordinate is always known. */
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

  /**
   * Returns the encoded local coordinate, to be attached to a ping's ack. The encoding is cached
   * until the coordinate changes.
   */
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
    // Cache only members that are in the registry, which bounds the size of the map.
    if (this.#context.registry.find(name) !== undefined) this.#byName.set(name, coordinate);
    if (nowMs - this.#recordedAtMs < RECORD_INTERVAL_MS) return;
    this.#recordedAtMs = nowMs;
    this.#context.snapshot?.recordCoordinate(this.#client.coordinate);
  }

  /** Drops the cached state of a member that was removed from the registry. */
  forget(name: string): void {
    this.#byName.delete(name);
    this.#client.forget(name);
  }
}
