/**
 * The snapshot's append-only log: decides what to append, and when to flush and compact. The
 * counterpart in HashiCorp Serf is `snapshot.go`.
 *
 * This file does no I/O. It buffers lines, and `node/snapshot-file.ts` writes them at
 * `nextFlushMs()`. Lines that would change nothing are omitted.
 *
 * The full state is in memory, so a compaction can recover from any failed write. If a slow or
 * broken disk makes the buffer overflow, the buffer is dropped and a compaction is requested.
 *
 * Source: Serf specification §14.
 */
import { encodeName } from "@x/swim/wire/internal";
import type { Coordinate } from "@x/vivaldi";
import { endpointText } from "@x/swim/address/internal";
import { IMPOSSIBLE_TIME } from "../core/lamport-clock.ts";
import type { Member } from "../member.ts";
import type { CallPosition, RunPosition } from "../serf-context.ts";
import type { LamportTime, MemberEvent } from "../serf-event.ts";
import { formatSnapshotLine, type SnapshotLine } from "./snapshot-line.ts";
import type { SnapshotState } from "./snapshot-state.ts";

/** What a snapshot records. User events and queries may be passed as they are. */
export type SnapshotEvent =
  | MemberEvent
  | { readonly kind: "user" | "query"; readonly lamportTime: LamportTime };

/** Options of a `SnapshotLog`. */
export interface SnapshotLogOptions {
  /** Files shorter than this are not compacted, in bytes. Default 131,072. */
  readonly minimumCompactionBytes?: number;
  /** How long a line may wait in memory, in milliseconds. Default 500. */
  readonly flushPeriodMs?: number;
  /** The buffer limit in characters. Overflowing it forces a compaction. Default 1 MiB. */
  readonly pendingLimit?: number;
  /**
   * Returns the Unix time in milliseconds, used to timestamp failures. `startSerf` passes
   * `Date.now`. Default: failures have no timestamp.
   */
  readonly dateMs?: () => number;
}

const DEFAULT_MINIMUM_COMPACTION_BYTES = 128 * 1024;
const DEFAULT_FLUSH_PERIOD_MS = 500;
const DEFAULT_PENDING_LIMIT = 1024 * 1024;

/** Average length of an alive member in a compacted file. Source: Serf specification §17. */
const BYTES_PER_MEMBER = 128;

/**
 * Compact once the file exceeds its expected size by this factor. Source: Serf specification §17.
 */
const COMPACTION_FACTOR = 2;

/** The buffer length that triggers an immediate flush. It matches HashiCorp Serf's write buffer. */
const FLUSH_AT_ONCE_LENGTH = 4096;

/** Lines that wait to be written to the file. */
export class SnapshotLog {
  readonly #state: SnapshotState;
  readonly #minimumCompactionBytes: number;
  readonly #flushPeriodMs: number;
  readonly #pendingLimit: number;
  readonly #dateMs: (() => number) | undefined;
  #pending: string[] = [];
  #pendingLength = 0;
  #pendingSinceMs = Infinity;
  /** The pending lines covered by the running compaction, which are requeued if it fails. */
  #inCompaction: { readonly lines: readonly string[]; readonly mustCompact: boolean } | undefined;
  #mustCompact = false;
  /** Length of the last compacted content. */
  #compactedBytes = 0;
  #hasLeft = false;

  /** @param state - the replayed state of the existing file. The log continues from there. */
  constructor(state: SnapshotState, options: SnapshotLogOptions = {}) {
    this.#state = state;
    this.#minimumCompactionBytes =
      options.minimumCompactionBytes ?? DEFAULT_MINIMUM_COMPACTION_BYTES;
    this.#flushPeriodMs = options.flushPeriodMs ?? DEFAULT_FLUSH_PERIOD_MS;
    this.#pendingLimit = options.pendingLimit ?? DEFAULT_PENDING_LIMIT;
    this.#dateMs = options.dateMs;
  }

  /** Characters waiting to be written. */
  get pendingLength(): number {
    return this.#pendingLength;
  }

  /**
   * Whether delivered user events are still being recorded.
   *
   * Deviation: HashiCorp Serf stops recording at the leave even with `rejoinAfterLeave`, so events
   * that arrive during the leave are redelivered after a restart.
   */
  get #recordsDeliveries(): boolean {
    return !this.#hasLeft || this.#state.hasIgnoredLeave;
  }

  /**
   * Records an event or query. Queries are still recorded after a leave. `memberTime` is the
   * current member clock.
   */
  record(event: SnapshotEvent, memberTime: LamportTime, nowMs: number): void {
    switch (event.kind) {
      case "user":
        if (
          this.#recordsDeliveries &&
          supersedesSavedTime(event.lamportTime, this.#state.eventLamportTime)
        ) {
          this.#markPositionsComplete(event.lamportTime, nowMs);
          this.#append({ kind: "event-clock", lamportTime: event.lamportTime }, nowMs);
        }
        return;
      case "query":
        if (supersedesSavedTime(event.lamportTime, this.#state.queryLamportTime)) {
          this.#append({ kind: "query-clock", lamportTime: event.lamportTime }, nowMs);
        }
        return;
      default:
        if (this.#hasLeft) return;
        for (const member of event.members) this.#recordMember(event.kind, member, nowMs);
        this.recordClock(memberTime, nowMs);
    }
  }

  /**
   * Records the last used Lamport time, which is the clock minus one. As in HashiCorp Serf, this
   * continues after a leave, so that peers accept the member's intents when it rejoins.
   */
  recordClock(memberTime: LamportTime, nowMs: number): void {
    // A clock of 0 has used no time. HashiCorp Serf underflows here (§20 item 30).
    if (memberTime === 0n) return;
    const lamportTime = memberTime - 1n;
    if (supersedesSavedTime(lamportTime, this.#state.lamportTime))
      this.#append({ kind: "clock", lamportTime }, nowMs);
  }

  /** Records that a member known before the restart is no longer expected. */
  recordGone(name: string, nowMs: number): void {
    if (!this.#hasLeft) this.#append({ kind: "not-alive", name }, nowMs);
  }

  /** Timestamps a member's failure or absence, unless a timestamp is already recorded. */
  recordAbsent(name: string, nowMs: number): void {
    if (this.#hasLeft || this.#dateMs === undefined || this.#state.absentDates.has(name)) return;
    this.#append({ kind: "absent", name, dateMs: Math.floor(this.#dateMs()) }, nowMs);
  }

  /** Records the local delivery offset in a sender session. */
  recordRun(position: RunPosition, nowMs: number): void {
    if (!this.#recordsDeliveries) return;
    this.#append({ kind: "run", ...position }, nowMs);
    const { home, id } = position;
    if (home !== undefined && home !== this.#state.positions.get(id)?.home)
      this.#append({ kind: "home", run: id, cluster: home }, nowMs);
    this.#markPositionsComplete(this.#state.eventLamportTime, nowMs);
  }

  /** Records that events up to this time were sent before this member joined. */
  recordArrival(lamportTime: LamportTime, nowMs: number): void {
    if (this.#hasLeft) return;
    // Also advance `event-clock`, which is all that HashiCorp Serf or a restart without offsets
    // uses.
    this.record({ kind: "user", lamportTime }, 0n, nowMs);
    if (lamportTime !== this.#state.arrivalTime)
      this.#append({ kind: "arrival", lamportTime }, nowMs);
  }

  /** Records that a direct query has run. */
  recordCall({ number, run }: CallPosition, nowMs: number): void {
    if (number > (this.#state.directQueryNumbers.get(run) ?? 0))
      this.#append({ kind: "call", run, number }, nowMs);
  }

  /** Records the hash of an event that is delivered without an event ID. */
  recordCopy(hash: number, nowMs: number): void {
    if (this.#recordsDeliveries) this.#append({ kind: "copy", hash }, nowMs);
  }

  /** Records the id of this member's cluster, until the leave. */
  recordCluster(id: number, nowMs: number): void {
    if (this.#hasLeft || id === this.#state.cluster) return;
    this.#append({ kind: "cluster", id, lastTime: 0n }, nowMs);
    this.#markPositionsComplete(this.#state.eventLamportTime, nowMs);
  }

  /** Records this member's network coordinate. */
  recordCoordinate(coordinate: Coordinate, nowMs: number): void {
    this.#append({ kind: "coordinate", coordinate }, nowMs);
  }

  /** Records a graceful leave. Flush and sync the file before the leave continues. */
  recordLeave(nowMs: number): void {
    if (this.#hasLeft) return;
    this.#append({ kind: "leave" }, nowMs);
    this.#hasLeft = true;
  }

  /** When waiting lines must be written; `Infinity` if none wait. */
  nextFlushMs(): number {
    if (this.#pendingLength >= FLUSH_AT_ONCE_LENGTH) return this.#pendingSinceMs;
    return this.#pendingSinceMs + this.#flushPeriodMs;
  }

  /** Removes and returns the waiting lines. If they cannot be written, call `markLost`. */
  takePending(): Uint8Array {
    const text = this.#pending.join("");
    this.#clearPending();
    return encodeName(text);
  }

  /**
   * Records that a write failed or was partial. Appending stops until a compaction has rewritten
   * the file, because later lines cannot make up for the missing lines.
   */
  markLost(): void {
    this.#mustCompact = true;
    this.#clearPending();
  }

  /** Lines are missing in the file. It must be compacted before anything is appended. */
  get mustCompact(): boolean {
    return this.#mustCompact;
  }

  /**
   * Whether the file is due for compaction.
   *
   * Deviation: HashiCorp Serf assumes a fixed size per member, so long names make it compact after
   * every line. Here the file must also have doubled since the last compaction.
   */
  wantsCompaction(fileBytes: number): boolean {
    if (this.#mustCompact) return true;
    const assumedBytes = this.#state.alive.size * BYTES_PER_MEMBER * COMPACTION_FACTOR;
    const doubledBytes = this.#compactedBytes * COMPACTION_FACTOR;
    return fileBytes > Math.max(assumedBytes, doubledBytes, this.#minimumCompactionBytes);
  }

  /** The content of a new file, including the waiting lines. `endCompaction` must follow. */
  beginCompaction(): Uint8Array {
    this.#inCompaction = { lines: this.#pending, mustCompact: this.#mustCompact };
    this.#mustCompact = false;
    this.#clearPending();
    const content = encodeName(this.#state.compactedText());
    this.#compactedBytes = content.length;
    return content;
  }

  /** Finishes a compaction. On failure, the lines that it covered are queued again. */
  endCompaction(outcome: "done" | "failed", nowMs: number): void {
    const covered = this.#inCompaction;
    this.#inCompaction = undefined;
    if (outcome === "done" || covered === undefined) return;
    if (covered.mustCompact) {
      this.markLost();
      return;
    }
    const later = this.#pending;
    this.#clearPending();
    for (const text of [...covered.lines, ...later]) this.#push(text, nowMs);
  }

  /**
   * Records that session offsets are complete up to `lastTime`. Replay discards the offsets if it
   * finds a higher `event-clock`.
   */
  #markPositionsComplete(lastTime: LamportTime, nowMs: number): void {
    const { cluster: id = 0, hasPositions, positionsTime } = this.#state;
    if (hasPositions && lastTime > positionsTime && lastTime < IMPOSSIBLE_TIME) {
      this.#append({ kind: "cluster", id, lastTime }, nowMs);
    }
  }

  #recordMember(kind: MemberEvent["kind"], member: Member, nowMs: number): void {
    const { name } = member;
    const { absentDates, alive, failed } = this.#state;
    const address = endpointText(member.endpoint);
    switch (kind) {
      case "member-join":
        if (alive.get(name) !== address || failed.has(name) || absentDates.has(name)) {
          this.#append({ kind: "alive", name, address }, nowMs);
        }
        return;
      case "member-leave":
      case "member-failed":
        if (alive.has(name) || failed.has(name)) {
          this.#append({ kind: "not-alive", name }, nowMs);
        }
        if (kind === "member-leave") return;
        this.#append({ kind: "failed", name, address }, nowMs);
        return this.recordAbsent(name, nowMs);
      case "member-reap":
        if (failed.has(name)) this.#append({ kind: "forget", name }, nowMs);
        return;
      case "member-update":
    }
  }

  #append(line: SnapshotLine, nowMs: number): void {
    const text = formatSnapshotLine(line);
    if (text === undefined) return;
    this.#state.apply(line);
    this.#push(text, nowMs);
  }

  #push(text: string, nowMs: number): void {
    if (this.#mustCompact) return;
    this.#pending.push(text);
    this.#pendingLength += text.length;
    this.#pendingSinceMs = Math.min(this.#pendingSinceMs, nowMs);
    if (this.#pendingLength > this.#pendingLimit) this.markLost();
  }

  #clearPending(): void {
    this.#pending = [];
    this.#pendingLength = 0;
    this.#pendingSinceMs = Infinity;
  }
}

/**
 * Whether `time` should replace the saved time, because it is newer or the saved time is invalid.
 */
function supersedesSavedTime(time: LamportTime, saved: LamportTime): boolean {
  return time > saved || saved >= IMPOSSIBLE_TIME;
}
