/** The order in which members have last changed, so that a reader gets only what is new to it. */
import { randomUUID } from "node:crypto";

/** How many members that are gone it can still name. A reader that has missed more begins anew. */
export const TOMBSTONE_LIMIT = 4_096;

/** The names behind a cursor. */
export interface LoggedChanges {
  /** The reader's cursor is of no use, so these are the first of all names. */
  readonly isFirst: boolean;
  readonly names: readonly string[];
  /** For the next call. Its first word is different for each process. */
  readonly cursor: string;
  readonly hasMore: boolean;
}

/** Each name once, at the place of its last change. */
export class ChangeLog {
  readonly #epoch = randomUUID();
  readonly #exists: (name: string) => boolean;
  readonly #offsets = new Map<string, number>();
  /** In the order of their places. An entry whose name has a later place is out of date. */
  #entries: { readonly name: string; readonly place: number }[] = [];
  #end = 0;
  /** Names that are gone may be missing up to this place. */
  #compactedOffset = 0;
  #compactionThreshold = 2 * TOMBSTONE_LIMIT;

  constructor(exists: (name: string) => boolean) {
    this.#exists = exists;
  }

  /** The cursor of a reader that has everything. */
  get cursor(): string {
    return `${this.#epoch} ${this.#end} ${this.#end}`;
  }

  /** Notes a change of a member, or without `name` one of something else. */
  note(name?: string): void {
    this.#end += 1;
    if (name === undefined) return;
    this.#offsets.set(name, this.#end);
    if (this.#entries.push({ name, place: this.#end }) >= this.#compactionThreshold)
      this.#compact();
  }

  /** @param takes - called for each name in turn. `false` ends the page before that name. */
  after(cursor: string, takes: (name: string) => boolean): LoggedChanges {
    // A reader that is still at its first pages knows no member that had gone when it began.
    const [life, place = NaN, began = NaN] = cursor.split(" ");
    const isKnown =
      life === this.#epoch &&
      +place <= this.#end &&
      Math.max(+place, +began) >= this.#compactedOffset;
    const names: string[] = [];
    for (let at = isKnown ? this.#firstAfter(+place) : 0; at < this.#entries.length; at += 1) {
      const { name = "", place: own = 0 } = this.#entries[at] ?? {};
      if (this.#offsets.get(name) !== own) continue;
      if (!takes(name)) {
        return {
          isFirst: !isKnown,
          names,
          cursor: `${this.#epoch} ${own - 1} ${isKnown ? +began : this.#end}`,
          hasMore: true,
        };
      }
      names.push(name);
    }
    return { isFirst: !isKnown, names, cursor: this.cursor, hasMore: false };
  }

  #firstAfter(place: number): number {
    let [low, high] = [0, this.#entries.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#entries[middle]?.place ?? Infinity) <= place) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #compact(): void {
    const current = this.#entries.filter(({ name, place }) => this.#offsets.get(name) === place);
    for (const { name, place } of current
      .filter((each) => !this.#exists(each.name))
      .slice(0, -TOMBSTONE_LIMIT)) {
      this.#offsets.delete(name);
      this.#compactedOffset = place;
    }
    this.#entries = current.filter(({ name }) => this.#offsets.has(name));
    this.#compactionThreshold = 2 * Math.max(TOMBSTONE_LIMIT, this.#entries.length);
  }
}

/** Whether two cursors come from one process. */
export function isSameEpoch(left: string, right: string): boolean {
  return left.split(" ")[0] === right.split(" ")[0];
}
