/**
 * Capability detection for eager gossip. An *eager peer* forwards broadcasts immediately, whereas a
 * standard-gossip peer, such as memberlist, waits for its next round.
 *
 * Standard-gossip peers need special treatment:
 *
 * - Their parent in the broadcast tree forwards on their behalf (`strategies/broadcast-tree.ts`).
 * - A leaving member waits 450 ms between its Serf leave intent and its SWIM leave message, so that
 *   these peers receive the intent first. A cluster of eager peers skips this wait (see
 *   docs/internals/benchmarks/cluster.md for measurements).
 * - The delegate does not send them protocol extensions.
 *
 * An eager peer sets the high bit of its ping sequence numbers. memberlist counts from 1 and would
 * take decades to reach that bit. Misclassifying a peer only duplicates or delays some broadcasts.
 */
import type { CoreContext } from "../core-context.ts";
import { chooseRows } from "../core/random-choice.ts";
import type { MemberTable } from "../members/member-table.ts";

/** The highest bit of a ping's sequence number. A member sets it to advertise eager gossip. */
export const EAGER_BIT = 0x8000_0000;

/** Tracks which peers set `EAGER_BIT` in their latest ping. */
export class EagerPeers {
  /**
   * The value to add to the sequence numbers of our pings: `EAGER_BIT` if the local member uses
   * eager gossip, otherwise 0.
   */
  readonly capabilityBit: number;
  readonly #table: MemberTable;
  readonly #random: () => number;
  readonly #localName: string;
  /** The latest ping from each peer, keyed by `NameKey.number`. */
  readonly #pings = new Map<number, { readonly isEager: boolean; readonly atMs: number }>();
  #hasSeenStandardPeer = false;

  constructor({ options, random, table }: Pick<CoreContext, "options" | "random" | "table">) {
    const { eagerGossip, gossipFanout, gossipIntervalMs } = options;
    this.capabilityBit = eagerGossip && gossipFanout > 0 && gossipIntervalMs > 0 ? EAGER_BIT : 0;
    this.#table = table;
    this.#random = random;
    this.#localName = options.name;
  }

  /** Whether the local member uses eager gossip. Always false if gossip rounds are disabled. */
  get isLocalEager(): boolean {
    return this.capabilityBit !== 0;
  }

  /** Records a ping from a member, and returns whether the member is an eager peer. */
  notePing(row: number, sequenceNumber: number, nowMs: number): boolean {
    const { number } = this.#table.record(row).key;
    const isEager = sequenceNumber >= EAGER_BIT;
    this.#pings.set(number, { isEager, atMs: nowMs });
    this.#hasSeenStandardPeer ||= !isEager;
    return isEager;
  }

  /** Returns the row of a random alive eager peer. Takes O(n) if eager peers are rare. */
  choose(): number | undefined {
    const table = this.#table;
    const isWanted = (row: number): boolean =>
      table.state(row) === "alive" && this.#isEager(row) === true;
    return chooseRows(this.#random, table.size, 1, isWanted)[0];
  }

  /** Whether the member is known to use standard gossip only. */
  usesStandardGossip(row: number): boolean {
    return this.#hasSeenStandardPeer && this.#isEager(row) === false;
  }

  /** Whether all live peers are known to use eager gossip. O(n). */
  get areAllEager(): boolean {
    const table = this.#table;
    for (let row = 0; row < table.size; row += 1) {
      if (!table.isLive(row) || table.record(row).name === this.#localName) continue;
      if (this.#isEager(row) !== true) return false;
    }
    return true;
  }

  /**
   * Whether a member uses eager gossip. Returns `undefined` if the member has not pinged us since
   * its last state change, because it may have restarted with a different implementation.
   */
  #isEager(row: number): boolean | undefined {
    const ping = this.#pings.get(this.#table.record(row).key.number);
    return ping !== undefined && ping.atMs >= this.#table.changedMs(row) ? ping.isEager : undefined;
  }
}
