/**
 * The table of known members, equivalent to memberlist's `nodes` and `nodeMap`.
 *
 * Each row consists of a 16-byte cell (incarnation, state and time of the last change) and a shared
 * `MemberRecord`. The cells are stored together in one typed array, and most claims can be handled
 * from the cell alone. This keeps a large table fast, because memory access is its main cost.
 *
 * Removing a row moves the last row into its slot, so a row number is valid only until the next
 * `remove`. Use a `NameKey` for longer-lived references.
 *
 * Source: behaviour specification §1. See `membership.ts` for the state transitions.
 */
import type { Member, MemberState } from "../member.ts";
import type {
  MemberDescription,
  MemberRecord,
  MemberRecordPool,
  NameKey,
} from "./member-record.ts";
import { InvariantError } from "../errors.ts";
import { Tombstones } from "./tombstones.ts";

/** The states in the order of their numbers on the wire. Source: behaviour specification §1. */
const STATES: readonly MemberState[] = ["alive", "suspect", "dead", "left"];
const STATE_NUMBERS: Readonly<Record<MemberState, number>> = {
  alive: 0,
  suspect: 1,
  dead: 2,
  left: 3,
};

/**
 * A flag stored together with a member's state number. It is set if the member's last state change
 * made it alive again after it had been suspect, dead or reaped.
 */
const RECOVERED_BIT = 4;
/**
 * A flag stored together with a member's state number. It is set if the member is dead and is not
 * expected to return.
 */
const RETIRED_BIT = 8;

/** The 32-bit words per cell: one for the incarnation, one for the state, two for the timestamp. */
const CELL_WORDS = 4;
const CELL_BYTES = 4 * CELL_WORDS;

const NO_ROW = -1;
const INITIAL_CAPACITY = 16;

/** The member table, which the specification calls the node table. */
export class MemberTable {
  /** The last incarnations of reaped members. */
  readonly tombstones: Tombstones = new Tombstones();
  readonly #pool: MemberRecordPool;
  readonly #records: MemberRecord[] = [];
  /**
   * The incarnation, state and timestamp of every row, packed into `CELL_WORDS` 32-bit words per
   * row. `#times` views the same memory as 64-bit floats, to access the timestamps.
   */
  #words = new Uint32Array(0);
  #times = new Float64Array(0);
  /**
   * Maps the numeric ID of a member's name (`NameKey.number`) to the member's row, or to `NO_ROW`.
   */
  #rows: Int32Array;
  /** How many rows are in each state. */
  readonly #counts = [0, 0, 0, 0];
  /** How many alive members have each combination of versions. */
  readonly #versionCounts = new Map<Uint8Array, number>();
  #version = 0;

  constructor(pool: MemberRecordPool) {
    this.#pool = pool;
    const capacity = Math.max(INITIAL_CAPACITY, pool.expectedMembers);
    this.#reserveCells(capacity);
    this.#rows = new Int32Array(capacity).fill(NO_ROW);
  }

  /**
   * The number of known members, including those that are dead or have left. This is the cluster
   * size `n` in the protocol's formulas.
   */
  get size(): number {
    return this.#records.length;
  }

  /** A counter that increases whenever the set of live members changes. */
  get version(): number {
    return this.#version;
  }

  /**
   * Returns the row of the member whose name has this numeric ID (`NameKey.number`), if any. O(1).
   */
  rowOf(number: number): number | undefined {
    const row = this.#rows[number] ?? NO_ROW;
    return row === NO_ROW ? undefined : row;
  }

  /** How many members are in a state. O(1). */
  count(state: MemberState): number {
    return this.#counts[STATE_NUMBERS[state]] ?? 0;
  }

  /** Returns the distinct protocol version tuples of the alive members. */
  liveVersions(): Iterable<Uint8Array> {
    return this.#versionCounts.keys();
  }

  /** How many members are alive or suspect. O(1). */
  get liveCount(): number {
    return this.count("alive") + this.count("suspect");
  }

  /** Returns a member's row number, or `undefined` for an unknown name. O(1). */
  find(name: string): number | undefined {
    const key = this.#pool.find(name);
    return key === undefined ? undefined : this.row(key);
  }

  row(key: NameKey): number | undefined {
    const row = this.#rows[key.number] ?? NO_ROW;
    // Compare the names too, because the key may be stale and its numeric ID reused for another
    // name.
    return row === NO_ROW || this.record(row).name !== key.name ? undefined : row;
  }

  record(row: number): MemberRecord {
    const record = this.#records[row];
    if (record === undefined)
      throw new InvariantError(`row ${row} is out of range for a table of ${this.size} rows`);
    return record;
  }

  state(row: number): MemberState {
    return STATES[this.#stateNumber(row)] ?? "alive";
  }

  /** Whether the member is alive or suspect. */
  isLive(row: number): boolean {
    return this.#stateNumber(row) <= 1;
  }

  incarnation(row: number): number {
    return this.#words[row * CELL_WORDS] ?? 0;
  }

  /** When the state last changed; -Infinity if never. */
  changedMs(row: number): number {
    return this.#times[row * 2 + 1] ?? -Infinity;
  }

  /**
   * Whether the member died at or after `sinceMs` and has not been flagged by `markRetired`. Such a
   * member still receives gossip, so that it can refute its death if it is in fact alive.
   */
  isRecentlyDead(row: number, sinceMs: number): boolean {
    const isRetired = ((this.#words[row * CELL_WORDS + 1] ?? 0) & RETIRED_BIT) !== 0;
    return this.state(row) === "dead" && !isRetired && this.changedMs(row) >= sinceMs;
  }

  /**
   * Whether the member's last state change made it alive again after it had been suspect, dead or
   * reaped.
   */
  hasRecovered(row: number): boolean {
    return ((this.#words[row * CELL_WORDS + 1] ?? 0) & RECOVERED_BIT) !== 0;
  }

  /** An immutable copy of one row. */
  member(row: number): Member {
    return this.record(row).member(this.incarnation(row), this.state(row));
  }

  /** Returns snapshots of the members that match the predicate. O(n). */
  members(predicate: (row: number) => boolean): Member[] {
    const members: Member[] = [];
    for (let row = 0; row < this.size; row += 1) {
      if (predicate(row)) members.push(this.member(row));
    }
    return members;
  }

  /** Appends a member with state `dead` and incarnation 0, and returns its row. */
  add(name: string, description: MemberDescription): number {
    const key = this.#pool.hold(name);
    const row = this.size;
    this.#reserve(row, key.number);
    this.#records.push(this.#pool.record(key, description));
    this.#words[row * CELL_WORDS] = 0;
    this.#words[row * CELL_WORDS + 1] = STATE_NUMBERS.dead;
    this.#times[row * 2 + 1] = -Infinity;
    this.#rows[key.number] = row;
    this.#addCount(STATE_NUMBERS.dead, 1);
    return row;
  }

  setDescription(row: number, description: MemberDescription): void {
    const record = this.record(row);
    if (record.equals(description)) return;
    const isAlive = this.#stateNumber(row) === STATE_NUMBERS.alive;
    if (isAlive) this.#countVersions(row, -1);
    this.#records[row] = this.#pool.record(record.key, description);
    if (isAlive) this.#countVersions(row, 1);
  }

  setIncarnation(row: number, incarnation: number): void {
    this.#words[row * CELL_WORDS] = incarnation;
  }

  setState(row: number, state: MemberState, nowMs: number): void {
    const before = this.#stateNumber(row);
    const number = STATE_NUMBERS[state];
    this.#words[row * CELL_WORDS + 1] = number;
    this.#times[row * 2 + 1] = nowMs;
    if (before <= 1 !== number <= 1) this.#version += 1;
    this.#addCount(before, -1);
    this.#addCount(number, 1);
    if (before === number) return;
    if (number === STATE_NUMBERS.alive) this.#countVersions(row, 1);
    else if (before === STATE_NUMBERS.alive) this.#countVersions(row, -1);
  }

  /**
   * Flags the member as alive again after it was suspect, dead or reaped. The next state change
   * clears the flag.
   */
  markRecovered(row: number): void {
    this.#words[row * CELL_WORDS + 1] = this.#stateNumber(row) | RECOVERED_BIT;
  }

  /** Flags a dead member as not expected to return, until its next state change. */
  markRetired(row: number): void {
    this.#words[row * CELL_WORDS + 1] = this.#stateNumber(row) | RETIRED_BIT;
  }

  /** Removes a row by moving the last row into its slot. Returns the moved row's old number. */
  remove(row: number): number {
    const record = this.record(row);
    const last = this.size - 1;
    if (this.isLive(row)) this.#version += 1;
    const stateNumber = this.#stateNumber(row);
    this.#addCount(stateNumber, -1);
    if (stateNumber === STATE_NUMBERS.alive) this.#countVersions(row, -1);
    this.#rows[record.key.number] = NO_ROW;
    if (row !== last) {
      const moved = this.record(last);
      this.#records[row] = moved;
      this.#words.copyWithin(row * CELL_WORDS, last * CELL_WORDS, (last + 1) * CELL_WORDS);
      this.#rows[moved.key.number] = row;
    }
    this.#records.pop();
    this.#pool.release(record.name);
    return last;
  }

  /** Removes all rows, and releases their names in the pool. */
  clear(): void {
    while (this.size > 0) this.remove(this.size - 1);
  }

  #countVersions(row: number, difference: number): void {
    const versions = this.record(row).versionBytes;
    const count = (this.#versionCounts.get(versions) ?? 0) + difference;
    if (count === 0) this.#versionCounts.delete(versions);
    else this.#versionCounts.set(versions, count);
  }

  #addCount(stateNumber: number, difference: number): void {
    this.#counts[stateNumber] = (this.#counts[stateNumber] ?? 0) + difference;
  }

  #stateNumber(row: number): number {
    return (this.#words[row * CELL_WORDS + 1] ?? 0) & ~(RECOVERED_BIT | RETIRED_BIT);
  }

  #reserve(row: number, number: number): void {
    if (row * CELL_WORDS >= this.#words.length) this.#reserveCells(Math.ceil(row * 1.5) + 1);
    if (number >= this.#rows.length) {
      const rows = new Int32Array(Math.ceil(number * 1.5) + 1).fill(NO_ROW);
      rows.set(this.#rows);
      this.#rows = rows;
    }
  }

  #reserveCells(capacity: number): void {
    const words = new Uint32Array(new ArrayBuffer(capacity * CELL_BYTES));
    words.set(this.#words);
    this.#words = words;
    this.#times = new Float64Array(words.buffer);
  }
}
