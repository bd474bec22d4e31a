/**
 * Decides to which members news is sent first, so that it reaches everybody in few hops and few packets.
 *
 * All live members are sorted into a ring by a hash of their names. Every member computes the same order. The
 * member where news begins sends it to the members 1, 2, 4, 8, … places ahead. These are its *targets*.
 *
 * A member that gets news from d places back *serves* the next d − 1 members: it sends the news to those of its
 * own targets that are among them, and they go on in the same way. So everybody has the news after at most log2(n)
 * hops, and nearly everybody gets only one copy.
 *
 * *Plain* members, such as those of the reference, do not forward along the ring. So whoever sends to a plain
 * member also sends to the members that this one should have served.
 *
 * Members may see different rings for a moment. Regular rounds then reach those that the ring has missed.
 *
 * Benefit, with 16 members and 10 events per second: a third of the datagrams that are needed if every member
 * sends to all its targets.
 *
 * Source: the finger tables of Chord (Stoica et al. 2001 §4.3), used for one-to-all as by El-Ansary et al.
 * (2003), "Efficient Broadcast in Structured P2P Networks".
 */
import type { Endpoint } from "../../endpoint.ts";
import type { MemberTable } from "../../members/member-table.ts";

/** After a sort, the next one waits a millisecond for every so many members. This limits the time spent on it. */
const SORTED_MEMBERS_PER_MS = 50;
/**
 * Each member has one sort key: the 32-bit hash of its name times this, plus the number that the table has given
 * the name. So a sorted key also tells which member it belongs to.
 */
const NAME_NUMBER_RANGE = 2 ** 21;

/**
 * How many places ahead the targets are, in a ring of `memberCount`.
 *
 * @param transmissionCount - the most targets, at least 1. If there are fewer than log2(n), they are further
 *   apart. News then still reaches all members, but needs more hops.
 * @returns increasing distances, the first one 1; empty for a single member.
 *
 * @example
 * ringDistances(16, 8); // => [1, 2, 4, 8]
 */
export function ringDistances(memberCount: number, transmissionCount: number): number[] {
  const wanted = Math.ceil(Math.log2(memberCount));
  const count = Math.min(wanted, transmissionCount);
  return Array.from({ length: count }, (_, step) =>
    count === wanted ? 2 ** step : Math.round(memberCount ** (step / count)),
  );
}

/** The ring as one member sees it. */
export class BroadcastTree {
  readonly #table: MemberTable;
  readonly #localName: string;
  readonly #usesStandardGossip: (row: number) => boolean;
  /** The sort keys of all members, in order. The index of a key is the place of its member in the ring. */
  #ringKeys: Float64Array = new Float64Array(0);
  #localIndex = -1;
  #version = -1;
  #sortedMs = -Infinity;
  /** The last result of `ringDistances`, with its arguments. */
  #cachedDistances = { memberCount: 0, transmissionCount: 0, distances: [] as readonly number[] };

  /** @param usesStandardGossip - whether the member of this row is known not to forward along the ring. */
  constructor(table: MemberTable, localName: string, usesStandardGossip: (row: number) => boolean) {
    this.#table = table;
    this.#localName = localName;
    this.#usesStandardGossip = usesStandardGossip;
  }

  /**
   * The members to which we send news.
   *
   * @param transmissionCount - how many targets of our own we may have.
   * @param subtreeSize - members that are this many places ahead, or more, are left out.
   * @param limit - the most members in the result, including those that we serve in place of plain members. If
   *   the ring is not divided (`#isDivided`), `transmissionCount` is the limit instead.
   * @returns rows of live members: our own targets, nearest first, and then the targets of plain members.
   */
  targets(
    transmissionCount: number,
    nowMs: number,
    subtreeSize: number = Infinity,
    limit: number = transmissionCount,
  ): number[] {
    this.#update(nowMs);
    if (this.#localIndex < 0 || this.#ringKeys.length < 2) return [];
    const distances = this.#distances(transmissionCount);
    const maxRows = this.#hasDisjointSubtrees(transmissionCount) ? limit : transmissionCount;
    const rows: number[] = [];
    // We send for ourselves and for each plain member that we reach. The loop adds those to this list.
    const senders = [{ ahead: 0, reach: subtreeSize }];
    for (const sender of senders) {
      for (const distance of distances) {
        const ahead = sender.ahead + distance;
        if (distance >= sender.reach || ahead >= this.#ringKeys.length) break;
        const row = this.#rowAt(ahead);
        if (row === undefined || !this.#table.isLive(row)) continue;
        rows.push(row);
        if (rows.length === maxRows) return rows;
        if (this.#usesStandardGossip(row))
          senders.push({ ahead, reach: this.#subtreeSizeAt(distance) });
      }
    }
    return rows;
  }

  /**
   * The size of our part of the ring for news from `source`: we, and the members that we must serve.
   *
   * @returns `Infinity` if the news did not come along the ring. Then we send it to all our targets.
   */
  subtreeSizeFrom(source: Endpoint, transmissionCount: number, nowMs: number): number {
    this.#update(nowMs);
    if (this.#localIndex < 0 || !this.#hasDisjointSubtrees(transmissionCount)) return Infinity;
    const distance = this.#lastHopDistance(source, this.#distances(transmissionCount), 0, 0);
    return distance === Infinity ? Infinity : this.#subtreeSizeAt(distance);
  }

  /**
   * The member that collects events while there are many (`event-collector.ts`): the first one in the ring that is
   * neither suspect nor plain. O(1) in nearly all clusters.
   */
  collector(nowMs: number): number | undefined {
    this.#update(nowMs);
    for (const place of this.#ringKeys) {
      const row = this.#table.rowOf(nameNumberOf(place));
      if (row === undefined || this.#table.state(row) !== "alive") continue;
      if (!this.#usesStandardGossip(row)) return row;
    }
    return undefined;
  }

  /**
   * Whether each member serves only a part of the ring. That needs log2(n) transmissions. With fewer, every member
   * must send to all its targets.
   */
  #hasDisjointSubtrees(transmissionCount: number): boolean {
    return transmissionCount >= Math.log2(this.#ringKeys.length);
  }

  #distances(transmissionCount: number): readonly number[] {
    const memberCount = this.#ringKeys.length;
    const known = this.#cachedDistances;
    if (known.memberCount !== memberCount || known.transmissionCount !== transmissionCount) {
      const distances = ringDistances(memberCount, transmissionCount);
      this.#cachedDistances = { memberCount, transmissionCount, distances };
    }
    return this.#cachedDistances.distances;
  }

  /** How many places a member serves, itself included, if its news came from `distance` places back. */
  #subtreeSizeAt(distance: number): number {
    return Math.min(distance, this.#ringKeys.length - distance);
  }

  /**
   * Follows the ring backwards, through plain members, to find out how news from `source` has reached a member.
   *
   * @param behind - how many places before us that member is; 0 for ourselves.
   * @param least - only longer steps count, because steps get shorter along the way.
   * @returns the length of the last step; `Infinity` if the ring has no such way.
   */
  #lastHopDistance(
    source: Endpoint,
    distances: readonly number[],
    behind: number,
    least: number,
  ): number {
    const { length } = this.#ringKeys;
    for (const distance of distances) {
      // News never goes around the whole ring.
      if (behind + distance >= length) break;
      const row = distance > least ? this.#rowAt(length - behind - distance) : undefined;
      if (row === undefined) continue;
      const { address, port } = this.#table.record(row).endpoint;
      if (port === source.port && address === source.address) {
        return this.#usesStandardGossip(row) ? Infinity : distance;
      }
      // A plain member does not forward. The member that sent to it may have sent to us in its place.
      const isServed =
        this.#usesStandardGossip(row) &&
        this.#lastHopDistance(source, distances, behind + distance, distance) < Infinity;
      if (isServed) return distance;
    }
    return Infinity;
  }

  #rowAt(distance: number): number | undefined {
    const place = (this.#localIndex + distance) % this.#ringKeys.length;
    return this.#table.rowOf(nameNumberOf(this.#ringKeys[place] ?? 0));
  }

  /** Sorts the ring again if members came or went, but not too often. */
  #update(nowMs: number): void {
    const table = this.#table;
    if (this.#version === table.version) return;
    if (nowMs - this.#sortedMs < table.size / SORTED_MEMBERS_PER_MS) return;
    this.#version = table.version;
    this.#sortedMs = nowMs;
    this.#ringKeys = this.#sorted();
    this.#localIndex = this.#findLocalIndex();
  }

  #sorted(): Float64Array {
    const table = this.#table;
    const ringKeys = new Float64Array(table.liveCount + 1);
    let count = 0;
    for (let row = 0; row < table.size; row += 1) {
      if (!this.#isOnRing(row)) continue;
      ringKeys[count] = this.#ringKeyOf(row);
      count += 1;
    }
    return ringKeys.subarray(0, count).sort();
  }

  /** The ring has all live members. We stay in it after our leave, because we must still send that news. */
  #isOnRing(row: number): boolean {
    return this.#table.isLive(row) || this.#table.record(row).name === this.#localName;
  }

  #ringKeyOf(row: number): number {
    const { hash, number } = this.#table.record(row).key;
    return hash * NAME_NUMBER_RANGE + number;
  }

  #findLocalIndex(): number {
    const row = this.#table.find(this.#localName);
    if (row === undefined) return -1;
    return lowerBound(this.#ringKeys, this.#ringKeyOf(row));
  }
}

/** The number of the name in a sort key. This is many times faster than `%`. */
function nameNumberOf(place: number): number {
  return place - Math.floor(place / NAME_NUMBER_RANGE) * NAME_NUMBER_RANGE;
}

/** The first index whose value is not below `wanted`. */
function lowerBound(values: Float64Array, wanted: number): number {
  let low = 0;
  let high = values.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((values[middle] ?? 0) < wanted) low = middle + 1;
    else high = middle;
  }
  return low;
}
