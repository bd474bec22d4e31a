/**
 * Simulates UDP, including delay, loss, duplication, corruption and reordering.
 *
 * These effects are decided at send time, using the sender's random generator. Whether the receiver
 * is running and has buffer space is checked on arrival.
 *
 * Read next: `link-rules.ts`, `latency-model.ts`.
 */
import type { LatencySampler } from "./latency-model.ts";
import type { LinkRules } from "./link-rules.ts";
import type { AddressBook, NetworkPort } from "./network-port.ts";
import type { Endpoint } from "./protocol-core.ts";
import type { Timeline } from "./timeline.ts";
import type { DropReason } from "./traffic-counters.ts";
import type { VirtualClock } from "./virtual-clock.ts";

/** The size of the IPv4 and UDP headers, which count towards the MTU. */
const HEADER_BYTES = 28;
/** The maximum UDP payload over IPv4. Sending a larger datagram fails. */
const MAX_DATAGRAM_BYTES = 65_507;
/**
 * The source address that datagrams get on a link with a `rewritesSources` rule. It is from a range
 * reserved for documentation. Source: RFC 5737.
 */
const PROXY_ADDRESS = "203.0.113.1";

/** UDP options that apply to every link. */
export interface PacketNetworkOptions {
  /** The maximum random delay added to each datagram, in ms. It causes reordering. Default 0. */
  readonly jitterMs?: number;
  /** The fraction of datagrams that are delayed by up to `reorderDelayMs`. Default 0. */
  readonly reorderRatio?: number;
  /** The maximum extra delay of a reordered datagram, in ms. Default 50. */
  readonly reorderDelayMs?: number;
  /** The maximum delay of a replayed datagram, in ms. Default 60,000. */
  readonly replayDelayMs?: number;
  /**
   * The maximum IP packet size in bytes. Larger packets are dropped. Default 65,535, which models a
   * network in which IP fragmentation works.
   */
  readonly mtuBytes?: number;
  /** Each member's outgoing bandwidth, in bytes per second. Default unlimited. */
  readonly bandwidthBytesPerSecond?: number;
  /** The send queue size in bytes. Datagrams that do not fit are dropped. Default 262,144. */
  readonly linkQueueBytes?: number;
}

/** The dependencies shared by the UDP and TCP simulations. */
export interface World {
  readonly clock: VirtualClock;
  readonly addresses: AddressBook;
  readonly rules: LinkRules;
  readonly latency: LatencySampler;
  readonly timeline: Timeline;
}

/** The simulated UDP network. */
export class PacketNetwork {
  readonly #world: World;
  readonly #options: Required<PacketNetworkOptions>;
  /** The time when each member's send queue will be empty, by member index. */
  readonly #linkFreeMs: number[] = [];

  constructor(world: World, options: PacketNetworkOptions = {}) {
    this.#world = world;
    this.#options = {
      jitterMs: 0,
      reorderRatio: 0,
      reorderDelayMs: 50,
      replayDelayMs: 60_000,
      mtuBytes: 65_535,
      bandwidthBytesPerSecond: Infinity,
      linkQueueBytes: 262_144,
      ...options,
    };
  }

  /** Sends a datagram. An oversized datagram is reported to the sender as a send failure. */
  send(source: NetworkPort, endpoint: Endpoint, bytes: Uint8Array): void {
    const { clock, addresses, rules, timeline } = this.#world;
    const { random, traffic } = source;
    const target = addresses.portAt(endpoint);
    traffic.datagramsSent += 1;
    traffic.datagramBytesSent += bytes.length;
    timeline.record(
      clock.nowMs,
      "datagram-sent",
      source.index,
      target?.index ?? -1,
      bytes.length,
      bytes,
    );
    if (bytes.length > MAX_DATAGRAM_BYTES) {
      source.receiveDatagramFailure({ target: endpoint, message: "message too long" });
      return;
    }
    const departureMs = this.#departureMs(source, bytes.length);
    if (departureMs === Infinity) return this.#drop(source, target, "link-full", bytes.length);
    if (bytes.length + HEADER_BYTES > this.#options.mtuBytes) {
      return this.#drop(source, target, "too-large", bytes.length);
    }
    if (target === undefined) return this.#drop(source, target, "no-listener", bytes.length);

    const isFiltered = rules.dropsDatagram(source.index, target.index, bytes.length + HEADER_BYTES);
    const link = rules.between(source.index, target.index);
    if (isFiltered || random.chance(link.datagramLossRatio)) {
      return this.#drop(source, target, "lost", bytes.length);
    }
    const { extraLatencyMs, duplicateRatio, replayRatio } = link;
    const sent = random.chance(link.corruptRatio) ? corrupt(bytes, source) : bytes;
    this.#scheduleArrival(source, target, endpoint, sent, departureMs + extraLatencyMs);
    if (random.chance(duplicateRatio)) {
      this.#scheduleArrival(source, target, endpoint, sent, departureMs + extraLatencyMs);
    }
    if (random.chance(replayRatio)) {
      const laterMs = random.between(0, this.#options.replayDelayMs);
      this.#scheduleArrival(source, target, endpoint, sent, departureMs + laterMs);
    }
  }

  #scheduleArrival(
    source: NetworkPort,
    target: NetworkPort,
    endpoint: Endpoint,
    bytes: Uint8Array,
    fromMs: number,
  ): void {
    const { clock, latency, rules } = this.#world;
    const { jitterMs, reorderDelayMs, reorderRatio } = this.#options;
    const { random } = source;
    const { rewritesSources } = rules.between(source.index, target.index);
    const from = rewritesSources
      ? { address: PROXY_ADDRESS, port: 20_000 + source.index }
      : source.endpoint;
    let arrivalMs = fromMs + latency(source.index, target.index, random);
    if (jitterMs > 0) arrivalMs += random.between(0, jitterMs);
    if (random.chance(reorderRatio)) arrivalMs += random.between(0, reorderDelayMs);
    clock.at(arrivalMs, () => this.#arrived(source, from, target, endpoint, bytes));
  }

  #arrived(
    source: NetworkPort,
    from: Endpoint,
    target: NetworkPort,
    endpoint: Endpoint,
    bytes: Uint8Array,
  ): void {
    const { addresses, clock, timeline } = this.#world;
    if (!target.isProcessUp || addresses.portAt(endpoint) !== target) {
      return this.#drop(source, target, "no-listener", bytes.length);
    }
    timeline.record(clock.nowMs, "datagram-received", target.index, source.index, bytes.length);
    if (!target.receiveDatagram(bytes, from)) {
      this.#drop(source, target, "buffer-full", bytes.length);
    }
  }

  /** Queues a datagram and returns its departure time, or `Infinity` if the queue is full. */
  #departureMs(source: NetworkPort, lengthBytes: number): number {
    const { nowMs } = this.#world.clock;
    const { bandwidthBytesPerSecond: bandwidth, linkQueueBytes } = this.#options;
    if (bandwidth === Infinity) return nowMs;
    const freeMs = Math.max(nowMs, this.#linkFreeMs[source.index] ?? 0);
    const waitingBytes = ((freeMs - nowMs) * bandwidth) / 1000;
    if (waitingBytes + lengthBytes > linkQueueBytes) return Infinity;
    const departureMs = freeMs + ((lengthBytes + HEADER_BYTES) * 1000) / bandwidth;
    this.#linkFreeMs[source.index] = departureMs;
    return departureMs;
  }

  #drop(
    source: NetworkPort,
    target: NetworkPort | undefined,
    reason: DropReason,
    lengthBytes: number,
  ): void {
    source.traffic.dropped[reason] += 1;
    this.#world.timeline.record(
      this.#world.clock.nowMs,
      "datagram-dropped",
      source.index,
      target?.index ?? -1,
      lengthBytes,
      reason,
    );
  }
}

function corrupt(bytes: Uint8Array, { random }: NetworkPort): Uint8Array {
  const copy = bytes.slice();
  const index = random.below(copy.length);
  if (copy.length > 0) copy[index] = (copy[index] as number) ^ (1 + random.below(255));
  return copy;
}
