/**
 * The event trace of a simulation. A running SHA-256 digest of all entries lets tests compare runs,
 * and a ring buffer retains the latest entries for error messages.
 */
import crypto, { type Hash } from "node:crypto";
import { fingerprint } from "./fingerprint.ts";
import { textOf } from "./format-value.ts";

/**
 * The kinds of timeline entry. Each kind's index in this array is hashed into the digest, so add
 * new kinds at the end to keep existing digests unchanged.
 */
const ENTRY_KINDS = [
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

export type Happening = (typeof ENTRY_KINDS)[number];

interface Entry {
  readonly atMs: number;
  readonly what: Happening;
  /** The index of the affected member, or -1 if there is none. */
  readonly member: number;
  /** The index of the peer, or -1 if there is none. */
  readonly other: number;
  /** The datagram size in bytes, or the stream ID for stream entries. */
  readonly size: number;
  readonly detail: unknown;
}

export interface TimelineOptions {
  /** Whether to compute the digest, which requires Node's `crypto` module. Default true. */
  readonly digest?: boolean;
  /** The number of recent entries to retain. Default 256. */
  readonly keep?: number;
}

const ENTRY_BYTES = 32;
const BUFFERED_ENTRIES = 128;

/** Records and hashes the events of a simulation. */
export class Timeline {
  readonly #hash: Hash | undefined;
  /** Encoded entries that are waiting to be added to the hash in one batch. */
  readonly #buffer = new DataView(new ArrayBuffer(ENTRY_BYTES * BUFFERED_ENTRIES));
  #bufferedBytes = 0;
  readonly #names: string[] = [];
  readonly #keep: number;
  /** A ring buffer of the most recent entries. */
  readonly #recent: Entry[] = [];
  #count = 0;

  /** @throws {RangeError} if `keep` is not a non-negative integer. */
  constructor({ digest = true, keep = 256 }: TimelineOptions = {}) {
    if (!Number.isSafeInteger(keep) || keep < 0) {
      throw new RangeError(`keep must be a whole number >= 0, got ${keep}`);
    }
    this.#hash = digest ? crypto.createHash("sha256") : undefined;
    this.#keep = keep;
  }

  /** The total number of entries recorded. */
  get count(): number {
    return this.#count;
  }

  /** Sets the display name for a member index. */
  name(index: number, name: string): void {
    this.#names[index] = name;
  }

  /**
   * Adds an entry.
   *
   * @param member - the index of the affected member, or -1.
   * @param other - the index of the peer, or -1.
   * @param detail - shown with the entry. Only byte arrays and strings contribute to the digest.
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
      this.#recent[this.#count % this.#keep] = { atMs, what, member, other, size, detail };
    }
    this.#count += 1;
    if (this.#hash === undefined) return;
    const view = this.#buffer;
    const at = this.#bufferedBytes;
    view.setFloat64(at, atMs);
    view.setInt32(at + 8, ENTRY_KINDS.indexOf(what));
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

  /**
   * Returns the SHA-256 hash of all entries so far, as 64 hexadecimal digits. Returns an empty
   * string if the `digest` option is off.
   */
  digest(): string {
    return this.#hash === undefined ? "" : this.#flush(this.#hash).copy().digest("hex");
  }

  /** Formats up to `count` of the most recent entries, one per line, oldest first. */
  last(count: number): string {
    const available = Math.min(count, this.#recent.length);
    return Array.from({ length: available }, (_, index) =>
      this.#textOf(this.#recent[(this.#count - available + index) % this.#keep] as Entry),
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
