/**
 * The ring that decides to which members news is sent first.
 *
 * All live members form a ring, ordered by a hash of their names. Every member computes the same order. The
 * first member with news sends it to the members 1, 2, 4, 8, … places ahead. A member that receives it from d
 * places back *serves* the d − 1 members after it: it forwards the news to them in the same way. So all have the
 * news after at most log2(n) hops, and nearly everybody receives it only once.
 *
 * Members with the plain policy, such as those of the reference, do not forward along the ring. Their sender
 * serves the members after them in their place.
 *
 * Benefit, with 16 members and 10 events per second: if each member sent to all its targets, three times as
 * many datagrams would be needed.
 *
 * Members may see different rings for a moment. The regular rounds reach those that miss something.
 *
 * Source: the finger tables of Chord (Stoica et al. 2001 §4.3), used for one-to-all as by El-Ansary et al.
 * (2003), "Efficient Broadcast in Structured P2P Networks".
 */
import type { Endpoint } from "../../endpoint.ts";
import type { MemberTable } from "../../members/member-table.ts";

/** Limits how often the ring is sorted: at most this many members per millisecond. */
const PLACES_PER_MS = 50;
/**
 * The order in the ring is that of one number for each member: the 32-bit hash of its name times this, plus the
 * number of the name.
 */
const NUMBER_SPAN = 2 ** 21;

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
  const distances: number[] = [];
  for (let step = 0; step < count; step += 1) {
    const exact = count === wanted ? 2 ** step : Math.round(memberCount ** (step / count));
    const distance = Math.max(exact, (distances.at(-1) ?? 0) + 1);
    if (distance < memberCount) distances.push(distance);
  }
  return distances;
}

/** The ring as one member sees it. */
export class SpreadRing {
  readonly #table: MemberTable;
  readonly #ownName: string;
  readonly #isPlain: (row: number) => boolean;
  /** These numbers for all members, sorted. The index is the place in the ring. */
  #places: Float64Array = new Float64Array(0);
  #ownPlace = -1;
  #version = -1;
  #sortedMs = -Infinity;
  /** The last result of `ringDistances`, with its arguments. */
  #known = { memberCount: 0, transmissionCount: 0, distances: [] as readonly number[] };

  /** @param isPlain - whether the member of this row is known not to forward along the ring. */
  constructor(table: MemberTable, ownName: string, isPlain: (row: number) => boolean) {
    this.#table = table;
    this.#ownName = ownName;
    this.#isPlain = isPlain;
  }

  /**
   * @param transmissionCount - the most targets of our own.
   * @param reach - only members that are fewer places ahead than this.
   * @param limit - the most targets, with those of plain targets. It counts only if each member serves a part.
   * @returns rows of live members: first our own targets, nearest first, then those of plain targets.
   */
  targets(
    transmissionCount: number,
    nowMs: number,
    reach: number = Infinity,
    limit: number = transmissionCount,
  ): number[] {
    this.#update(nowMs);
    if (this.#ownPlace < 0 || this.#places.length < 2) return [];
    const distances = this.#distances(transmissionCount);
    const mostRows = this.#isDivided(transmissionCount) ? limit : transmissionCount;
    const rows: number[] = [];
    // Ourselves, and each plain member in whose place we send. The list grows while it is read.
    const senders = [{ ahead: 0, reach }];
    for (const sender of senders) {
      for (const distance of distances) {
        const ahead = sender.ahead + distance;
        if (distance >= sender.reach || ahead >= this.#places.length) break;
        const row = this.#rowAt(ahead);
        if (row === undefined || !this.#table.isLive(row)) continue;
        rows.push(row);
        if (rows.length === mostRows) return rows;
        if (this.#isPlain(row)) senders.push({ ahead, reach: this.#servedFrom(distance) });
      }
    }
    return rows;
  }

  /**
   * How many places after us we must serve with news that `source` has sent us, ourselves included.
   *
   * @returns `Infinity` if we are not one of its targets.
   */
  reachAfter(source: Endpoint, transmissionCount: number, nowMs: number): number {
    this.#update(nowMs);
    if (this.#ownPlace < 0 || !this.#isDivided(transmissionCount)) return Infinity;
    const distance = this.#stepFrom(source, this.#distances(transmissionCount), 0, 0);
    return distance === Infinity ? Infinity : this.#servedFrom(distance);
  }

  /**
   * The member that collects events while there are many (`collector.ts`): the first one in the ring that is
   * not suspected and forwards along it. O(1) in nearly all clusters.
   */
  collector(nowMs: number): number | undefined {
    this.#update(nowMs);
    for (const place of this.#places) {
      const row = this.#table.rowOf(numberOf(place));
      if (row === undefined || this.#table.state(row) !== "alive") continue;
      if (!this.#isPlain(row)) return row;
    }
    return undefined;
  }

  /** Whether each member serves only a part. With fewer transmissions, each must send to all its targets. */
  #isDivided(transmissionCount: number): boolean {
    return transmissionCount >= Math.log2(this.#places.length);
  }

  #distances(transmissionCount: number): readonly number[] {
    const memberCount = this.#places.length;
    const known = this.#known;
    if (known.memberCount !== memberCount || known.transmissionCount !== transmissionCount) {
      const distances = ringDistances(memberCount, transmissionCount);
      this.#known = { memberCount, transmissionCount, distances };
    }
    return this.#known.distances;
  }

  /** How many places a member serves, itself included, if its news came from `distance` places back. */
  #servedFrom(distance: number): number {
    return Math.min(distance, this.#places.length - distance);
  }

  /** The last step, longer than `least`, on the way from `source` to the member `behind` places before us. */
  #stepFrom(source: Endpoint, distances: readonly number[], behind: number, least: number): number {
    const { length } = this.#places;
    for (const distance of distances) {
      // No way goes around the whole ring.
      if (behind + distance >= length) break;
      const row = distance > least ? this.#rowAt(length - behind - distance) : undefined;
      if (row === undefined) continue;
      const { address, port } = this.#table.record(row).endpoint;
      if (port === source.port && address === source.address) {
        return this.#isPlain(row) ? Infinity : distance;
      }
      // A plain member does not forward, so its own sender serves us.
      const isServed =
        this.#isPlain(row) &&
        this.#stepFrom(source, distances, behind + distance, distance) < Infinity;
      if (isServed) return distance;
    }
    return Infinity;
  }

  #rowAt(distance: number): number | undefined {
    const place = (this.#ownPlace + distance) % this.#places.length;
    return this.#table.rowOf(numberOf(this.#places[place] ?? 0));
  }

  /** Sorts the ring again if members came or went, but not too often. */
  #update(nowMs: number): void {
    const table = this.#table;
    if (this.#version === table.version) return;
    if (nowMs - this.#sortedMs < table.size / PLACES_PER_MS) return;
    this.#version = table.version;
    this.#sortedMs = nowMs;
    this.#places = this.#sorted();
    this.#ownPlace = this.#findOwnPlace();
  }

  #sorted(): Float64Array {
    const table = this.#table;
    const places = new Float64Array(table.liveCount + 1);
    let count = 0;
    for (let row = 0; row < table.size; row += 1) {
      if (!this.#belongs(row)) continue;
      places[count] = this.#placeOf(row);
      count += 1;
    }
    return places.subarray(0, count).sort();
  }

  /** All live members, and ourselves: a member that has left still has to send the news of it. */
  #belongs(row: number): boolean {
    return this.#table.isLive(row) || this.#table.record(row).name === this.#ownName;
  }

  #placeOf(row: number): number {
    const { hash, number } = this.#table.record(row).key;
    return hash * NUMBER_SPAN + number;
  }

  #findOwnPlace(): number {
    const row = this.#table.find(this.#ownName);
    if (row === undefined) return -1;
    return lowerBound(this.#places, this.#placeOf(row));
  }
}

/** Gets the number of a name from a place. This is many times faster than `%`. */
function numberOf(place: number): number {
  return place - Math.floor(place / NUMBER_SPAN) * NUMBER_SPAN;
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
