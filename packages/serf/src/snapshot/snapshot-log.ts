/**
 * Decides what a running member appends to its snapshot, and when to flush and compact it.
 *
 * Pure: lines are collected here, and `node/snapshot-file.ts` writes them when `nextFlushMs()` has
 * come. Lines that would change nothing are not written.
 *
 * The whole state is in memory, so lines that could not be written are not lost: a compaction
 * writes everything again. That also limits the lines that wait for a slow or broken disk. Beyond
 * the limit they are dropped, and a compaction is demanded instead.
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
  /** If more characters wait, they are dropped and a compaction replaces them. Default 1 MiB. */
  readonly pendingLimit?: number;
  /** The wall clock that dates failures, in Unix milliseconds. Default: none are dated; `startSerf` passes `Date.now`. */
  readonly dateMs?: () => number;
}

const DEFAULT_MINIMUM_COMPACTION_BYTES = 128 * 1024;
const DEFAULT_FLUSH_PERIOD_MS = 500;
const DEFAULT_PENDING_LIMIT = 1024 * 1024;

/** Average length of an alive member in a compacted file. Source: Serf specification §17. */
const BYTES_PER_MEMBER = 128;

/** Compact a file that is this many times too long. Source: Serf specification §17. */
const COMPACTION_FACTOR = 2;

/** The size of the reference's write buffer. This much text is written at once, without waiting. */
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
  /** What the running compaction contains. It is restored if the compaction fails. */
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
   * Whether delivered user events are recorded. Deviation: the reference stops at the leave,
   * also if the next start ignores it. Those of the last moment then come twice.
   */
  get #recordsDeliveries(): boolean {
    return !this.#hasLeft || this.#state.hasIgnoredLeave;
  }

  /** Records an event until the leave, and a query also after it. `memberTime` is the current member clock. */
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
   * Records the last used time, one less than the clock. As in the reference also after a leave, so
   * that others accept the member's intents when it comes back.
   */
  recordClock(memberTime: LamportTime, nowMs: number): void {
    // A clock of 0 has used no time. The reference underflows here (§20 item 30).
    if (memberTime === 0n) return;
    const lamportTime = memberTime - 1n;
    if (supersedesSavedTime(lamportTime, this.#state.lamportTime))
      this.#append({ kind: "clock", lamportTime }, nowMs);
  }

  /** Records that a member of an earlier run is no longer expected. */
  recordGone(name: string, nowMs: number): void {
    if (!this.#hasLeft) this.#append({ kind: "not-alive", name }, nowMs);
  }

  /** Records the date at which a member failed or went missing, unless its absence already has one. */
  recordAbsent(name: string, nowMs: number): void {
    if (this.#hasLeft || this.#dateMs === undefined || this.#state.absentDates.has(name)) return;
    this.#append({ kind: "absent", name, dateMs: Math.floor(this.#dateMs()) }, nowMs);
  }

  /** Records how far this member has got in a run. */
  recordRun(position: RunPosition, nowMs: number): void {
    if (!this.#recordsDeliveries) return;
    this.#append({ kind: "run", ...position }, nowMs);
    const { home, id } = position;
    if (home !== undefined && home !== this.#state.positions.get(id)?.home)
      this.#append({ kind: "home", run: id, cluster: home }, nowMs);
    this.#markPositionsComplete(this.#state.eventLamportTime, nowMs);
  }

  /** Records that the events up to this time are from before this member came into its cluster. */
  recordArrival(lamportTime: LamportTime, nowMs: number): void {
    if (this.#hasLeft) return;
    // HashiCorp's agent, and a start without positions, go by the time of the last event.
    this.record({ kind: "user", lamportTime }, 0n, nowMs);
    if (lamportTime !== this.#state.arrivalTime)
      this.#append({ kind: "arrival", lamportTime }, nowMs);
  }

  /** Records that a direct query has run. */
  recordCall({ number, run }: CallPosition, nowMs: number): void {
    if (number > (this.#state.directQueryNumbers.get(run) ?? 0))
      this.#append({ kind: "call", run, number }, nowMs);
  }

  /** Records that an event is delivered as a plain copy. */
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
   * Some of the taken lines did not reach the file completely. Nothing may be appended any more,
   * since later lines cannot replace missing ones. Only a compaction repairs the file.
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
   * Deviation: the reference assumes a length per member, and with longer names it compacts after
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

  /** Tells whether the new file has replaced the old one. */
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

  /** Says that the positions are complete up to a time. An `event-clock` beyond that would make them invalid. */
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

/** Whether a time takes the place of the saved one. An impossible time, which no start believes, must not stay. */
function supersedesSavedTime(time: LamportTime, saved: LamportTime): boolean {
  return time > saved || saved >= IMPOSSIBLE_TIME;
}
