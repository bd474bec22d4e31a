/**
 * Records what happens in a simulation.
 *
 * All entries are hashed with SHA-256, so that two runs can be compared by their digests. The last entries
 * are kept, to show them with an error.
 */
import crypto, { type Hash } from "node:crypto";
import { fingerprint } from "./fingerprint.ts";
import { textOf } from "./format-value.ts";

/** The kinds of entries. Their order is part of the digest, so add new ones at the end. */
const HAPPENINGS = [
  "member-added",
  "member-removed",
  "datagram-sent",
  "datagram-dropped",
  "datagram-received",
  "datagram-failed",
  "timeout",
  "call",
  "stream-dialled",
  "stream-event",
  "stream-written",
  "stream-closed",
  "stream-reset",
  "event",
  "report",
  "fault",
] as const;

export type Happening = (typeof HAPPENINGS)[number];

/** One entry. */
interface Entry {
  readonly atMs: number;
  readonly what: Happening;
  /** The number of the member that it happened to, or -1. */
  readonly member: number;
  /** The number of the other member, or -1. */
  readonly other: number;
  /** The number of bytes, or another number that describes it. */
  readonly size: number;
  readonly detail: unknown;
}

export interface TimelineOptions {
  /** Whether to calculate the digest; default true. It needs Node, not a browser. */
  readonly digest?: boolean;
  /** How many entries to keep; default 256. */
  readonly keep?: number;
}

const ENTRY_BYTES = 32;
const BUFFERED_ENTRIES = 128;

/** The record of a simulation. */
export class Timeline {
  readonly #hash: Hash | undefined;
  /** Entries that are not hashed yet. */
  readonly #buffer = new DataView(new ArrayBuffer(ENTRY_BYTES * BUFFERED_ENTRIES));
  #bufferedBytes = 0;
  readonly #names: string[] = [];
  readonly #keep: number;
  /** The last entries. The oldest one is overwritten first. */
  readonly #kept: Entry[] = [];
  #count = 0;

  /** @throws {RangeError} if `keep` is not a whole number of at least 0. */
  constructor({ digest = true, keep = 256 }: TimelineOptions = {}) {
    if (!Number.isSafeInteger(keep) || keep < 0) {
      throw new RangeError(`keep must be a whole number >= 0, got ${keep}`);
    }
    this.#hash = digest ? crypto.createHash("sha256") : undefined;
    this.#keep = keep;
  }

  /** How many entries there were. */
  get count(): number {
    return this.#count;
  }

  /** Sets the name of the member with this number. */
  name(index: number, name: string): void {
    this.#names[index] = name;
  }

  /**
   * Adds an entry.
   *
   * @param member - number of the member, or -1; `other` likewise.
   * @param detail - bytes and texts become part of the digest; other values are only shown.
   */
  record(
    atMs: number,
    what: Happening,
    member: number,
    other: number,
    size: number,
    detail?: unknown,
  ): void {
    if (this.#keep > 0) {
      this.#kept[this.#count % this.#keep] = { atMs, what, member, other, size, detail };
    }
    this.#count += 1;
    if (this.#hash === undefined) return;
    const view = this.#buffer;
    const at = this.#bufferedBytes;
    view.setFloat64(at, atMs);
    view.setInt32(at + 8, HAPPENINGS.indexOf(what));
    view.setInt32(at + 12, member);
    view.setInt32(at + 16, other);
    view.setInt32(at + 20, size);
    const isHashed = detail instanceof Uint8Array || typeof detail === "string";
    const [first, second] = isHashed ? fingerprint(detail) : [0, 0];
    view.setInt32(at + 24, first);
    view.setInt32(at + 28, second);
    this.#bufferedBytes += ENTRY_BYTES;
    if (this.#bufferedBytes === view.byteLength) this.#flush(this.#hash);
  }

  /** SHA-256 of all entries so far, as 64 hexadecimal digits; empty if the digest is off. */
  digest(): string {
    return this.#hash === undefined ? "" : this.#flush(this.#hash).copy().digest("hex");
  }

  /** The last entries as text, one per line, oldest first; at most as many as are kept. */
  last(count: number): string {
    const available = Math.min(count, this.#kept.length);
    return Array.from({ length: available }, (_, index) =>
      this.#textOf(this.#kept[(this.#count - available + index) % this.#keep] as Entry),
    ).join("\n");
  }

  #textOf({ atMs, detail, member, other, size, what }: Entry): string {
    const name = this.#names[member] ?? "";
    const who = other < 0 ? name : `${name} -> ${this.#names[other]}`;
    const more = detail === undefined ? "" : typeof detail === "string" ? detail : textOf(detail);
    return `${atMs.toFixed(3).padStart(12)}  ${what.padEnd(17)} ${who} ${size} ${more}`.trimEnd();
  }

  #flush(hash: Hash): Hash {
    hash.update(new Uint8Array(this.#buffer.buffer, 0, this.#bufferedBytes));
    this.#bufferedBytes = 0;
    return hash;
  }
}
