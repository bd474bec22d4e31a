/**
 * A compacted log of member changes, which lets a consumer fetch only what has changed since its
 * cursor.
 */
import { randomUUID } from "node:crypto";

/**
 * How many tombstones (entries for removed members) survive compaction. Older tombstones are
 * discarded. A consumer that had not yet read a discarded tombstone must fetch all members again.
 */
export const TOMBSTONE_LIMIT = 4_096;

/** One page of the members that changed after a cursor. */
export interface LoggedChanges {
  /** Whether the cursor was invalid or expired, so that this page starts a full sync. */
  readonly isFirst: boolean;
  readonly names: readonly string[];
  /**
   * The cursor for fetching the next page. It starts with the log's epoch, a random ID that changes
   * when the agent restarts.
   */
  readonly cursor: string;
  readonly hasMore: boolean;
}

/**
 * An ordered log of the names of changed members. Each change gets the next offset, and only the
 * latest change of each member is returned to consumers.
 */
export class ChangeLog {
  readonly #epoch = randomUUID();
  readonly #exists: (name: string) => boolean;
  readonly #offsets = new Map<string, number>();
  /**
   * The log entries, sorted by offset. An entry is obsolete if the same name appears at a later
   * offset.
   */
  #entries: { readonly name: string; readonly offset: number }[] = [];
  #end = 0;
  /** The offset of the newest tombstone that compaction has discarded. */
  #compactedOffset = 0;
  #compactionThreshold = 2 * TOMBSTONE_LIMIT;

  constructor(exists: (name: string) => boolean) {
    this.#exists = exists;
  }

  /** The cursor of a consumer that is up to date. */
  get cursor(): string {
    return `${this.#epoch} ${this.#end} ${this.#end}`;
  }

  /**
   * Records a change to the named member. Omit `name` for a change that concerns no single member,
   * such as a new list state. That advances the cursor without adding an entry.
   */
  note(name?: string): void {
    this.#end += 1;
    if (name === undefined) return;
    this.#offsets.set(name, this.#end);
    if (this.#entries.push({ name, offset: this.#end }) >= this.#compactionThreshold)
      this.#compact();
  }

  /**
   * Returns one page of the members that changed after `cursor`. An invalid or expired cursor
   * starts a full sync.
   *
   * @param fitsInPage - called for each name in turn. Returning `false` ends the page before that
   *   name.
   */
  after(cursor: string, fitsInPage: (name: string) => boolean): LoggedChanges {
    // A cursor has three parts:
    //
    // - `epoch`: the random ID of the log that issued the cursor.
    // - `offset`: the last offset that the consumer has read.
    // - `syncStart`: where the log ended when the consumer began its full sync.
    //
    // The consumer needs only the tombstones that come after both offsets. It has either read an
    // earlier tombstone or never seen that member. The cursor has expired if compaction has
    // discarded a tombstone that the consumer needs.
    const [epoch, offset = NaN, syncStart = NaN] = cursor.split(" ");
    const isKnown =
      epoch === this.#epoch &&
      +offset <= this.#end &&
      Math.max(+offset, +syncStart) >= this.#compactedOffset;
    const names: string[] = [];
    for (let at = isKnown ? this.#firstAfter(+offset) : 0; at < this.#entries.length; at += 1) {
      const { name = "", offset: entryOffset = 0 } = this.#entries[at] ?? {};
      if (this.#offsets.get(name) !== entryOffset) continue;
      if (!fitsInPage(name)) {
        return {
          isFirst: !isKnown,
          names,
          cursor: `${this.#epoch} ${entryOffset - 1} ${isKnown ? +syncStart : this.#end}`,
          hasMore: true,
        };
      }
      names.push(name);
    }
    return { isFirst: !isKnown, names, cursor: this.cursor, hasMore: false };
  }

  #firstAfter(offset: number): number {
    let [low, high] = [0, this.#entries.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#entries[middle]?.offset ?? Infinity) <= offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #compact(): void {
    const current = this.#entries.filter(({ name, offset }) => this.#offsets.get(name) === offset);
    for (const { name, offset } of current
      .filter((each) => !this.#exists(each.name))
      .slice(0, -TOMBSTONE_LIMIT)) {
      this.#offsets.delete(name);
      this.#compactedOffset = offset;
    }
    this.#entries = current.filter(({ name }) => this.#offsets.has(name));
    this.#compactionThreshold = 2 * Math.max(TOMBSTONE_LIMIT, this.#entries.length);
  }
}

/** Whether two cursors were issued by the same process. */
export function isSameEpoch(left: string, right: string): boolean {
  return left.split(" ")[0] === right.split(" ")[0];
}
