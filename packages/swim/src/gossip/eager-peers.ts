/**
 * Which members are *prompt*: they forward news at once, as this one does.
 *
 * Members of the reference forward news only in their next round. So others send along the ring in their place
 * (`strategies/broadcast-tree.ts`). A member that leaves waits for 450 ms, so that they hear of its intent to leave
 * before the leave itself. And the layer above sends them no messages that only our members understand.
 *
 * So that others know, a prompt member sets the highest bit in the sequence numbers of its pings. The
 * reference counts its pings from 1 and would need decades to reach that bit. If we are wrong about a member,
 * some news is sent twice or waits for a regular round.
 *
 * Benefit: among prompt members a leave does not wait. docs/bench/cluster.md has the figures.
 */
import type { CoreContext } from "../core-context.ts";
import { chooseRows } from "../core/random-choice.ts";
import type { MemberTable } from "../members/member-table.ts";

/** The highest bit of a sequence number. */
export const EAGER_BIT = 0x8000_0000;

/** Remembers which members set this bit in their last ping. */
export class EagerPeers {
  /** Added to the sequence numbers of our pings. */
  readonly capabilityBit: number;
  readonly #table: MemberTable;
  readonly #random: () => number;
  readonly #localName: string;
  /** The last ping of each member, by the number of its name. */
  readonly #pings = new Map<number, { readonly isEager: boolean; readonly atMs: number }>();
  #hasSeenStandardPeer = false;

  constructor({ options, random, table }: Pick<CoreContext, "options" | "random" | "table">) {
    const { eagerGossip, gossipFanout, gossipIntervalMs } = options;
    this.capabilityBit = eagerGossip && gossipFanout > 0 && gossipIntervalMs > 0 ? EAGER_BIT : 0;
    this.#table = table;
    this.#random = random;
    this.#localName = options.name;
  }

  /** Whether this member is prompt itself. Without gossip rounds there are no fast ones either. */
  get isLocalEager(): boolean {
    return this.capabilityBit !== 0;
  }

  /** The member of this row sent a ping. @returns whether it is prompt. */
  notePing(row: number, sequenceNumber: number, nowMs: number): boolean {
    const { number } = this.#table.record(row).key;
    const isEager = sequenceNumber >= EAGER_BIT;
    this.#pings.set(number, { isEager, atMs: nowMs });
    this.#hasSeenStandardPeer ||= !isEager;
    return isEager;
  }

  /** The row of a random member that is alive and known to be prompt. O(n) if there are few. */
  choose(): number | undefined {
    const table = this.#table;
    const isWanted = (row: number): boolean =>
      table.state(row) === "alive" && this.#isEager(row) === true;
    return chooseRows(this.#random, table.size, 1, isWanted)[0];
  }

  /** Whether the member of this row is known to forward news only in its rounds. */
  usesStandardGossip(row: number): boolean {
    return this.#hasSeenStandardPeer && this.#isEager(row) === false;
  }

  /** Whether all live members but this one are known to be prompt. O(n). */
  get areAllEager(): boolean {
    const table = this.#table;
    for (let row = 0; row < table.size; row += 1) {
      if (!table.isLive(row) || table.record(row).name === this.#localName) continue;
      if (this.#isEager(row) !== true) return false;
    }
    return true;
  }

  /** `undefined` if it has sent no ping since it came or came back: it may now be another program. */
  #isEager(row: number): boolean | undefined {
    const ping = this.#pings.get(this.#table.record(row).key.number);
    return ping !== undefined && ping.atMs >= this.#table.changedMs(row) ? ping.isEager : undefined;
  }
}
