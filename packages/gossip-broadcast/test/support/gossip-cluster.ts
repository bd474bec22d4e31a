import { SeededRandom } from "@x/simulator";
import { TransmitLimitedQueue } from "../../src/index.ts";

interface GossipClusterOptions {
  readonly seed: number;
  readonly memberCount: number;
  readonly retransmitMultiplier: number;
  readonly lossRatio?: number;
  /** The number of peers that each member gossips to per round. Default 3. */
  readonly fanOut?: number;
}

/**
 * A round-based epidemic simulation that uses the real queue. Each member sends its queued
 * broadcasts to a few random peers, and queues every broadcast that it has not seen before.
 */
export class GossipCluster {
  readonly #random: SeededRandom;
  readonly #lossRatio: number;
  readonly #fanOut: number;
  readonly #members: { readonly queue: TransmitLimitedQueue; readonly heard: Set<Uint8Array> }[];
  packetCount = 0;

  constructor(options: GossipClusterOptions) {
    this.#random = new SeededRandom(options.seed);
    this.#lossRatio = options.lossRatio ?? 0;
    this.#fanOut = options.fanOut ?? 3;
    this.#members = Array.from({ length: options.memberCount }, () => ({
      queue: new TransmitLimitedQueue({
        retransmitMultiplier: options.retransmitMultiplier,
        memberCount: () => options.memberCount,
      }),
      heard: new Set<Uint8Array>(),
    }));
  }

  tell(index: number, rumour: Uint8Array): void {
    const member = this.#members[index];
    if (member === undefined || member.heard.has(rumour)) return;
    member.heard.add(rumour);
    member.queue.enqueue({ payload: rumour });
  }

  heardBy(rumour: Uint8Array): number {
    return this.#members.filter(({ heard }) => heard.has(rumour)).length;
  }

  /** Runs gossip rounds until every member's queue is empty, and returns the number of rounds. */
  runUntilQuiet(maxRounds: number): number {
    let rounds = 0;
    while (this.#members.some(({ queue }) => queue.size > 0)) {
      if (rounds === maxRounds) throw new Error(`still gossiping after ${maxRounds} rounds`);
      rounds += 1;
      this.#round();
    }
    return rounds;
  }

  #round(): void {
    const deliveries: [number, Uint8Array[]][] = [];
    for (const [index, { queue }] of this.#members.entries()) {
      for (const target of this.#targetsOf(index)) {
        const rumours = queue.take(2, 1400);
        if (rumours.length === 0) break;
        this.packetCount += 1;
        if (this.#random.chance(this.#lossRatio)) continue;
        deliveries.push([target, rumours]);
      }
    }
    for (const [index, rumours] of deliveries) {
      for (const rumour of rumours) this.tell(index, rumour);
    }
  }

  /** Picks `fanOut` distinct random peers for the member at `index` to gossip to. */
  #targetsOf(index: number): ReadonlySet<number> {
    const targets = new Set<number>();
    while (targets.size < this.#fanOut) {
      const target = this.#random.below(this.#members.length);
      if (target !== index) targets.add(target);
    }
    return targets;
  }
}
