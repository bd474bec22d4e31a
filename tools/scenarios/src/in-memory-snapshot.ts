/**
 * An in-memory Serf snapshot in the real file format, with disk fault injection.
 *
 * It behaves like the real snapshot writer in `snapshot-file.ts`, including compaction, but writes
 * synchronously. After a failed write, appends stop until the whole file has been rewritten. The
 * rewrite is retried every 30 s.
 */
import type { RecoveredState, SnapshotRecorder } from "../../../packages/serf/src/serf-context.ts";
import { SnapshotLog } from "../../../packages/serf/src/snapshot/snapshot-log.ts";
import {
  replaySnapshot,
  SnapshotState,
} from "../../../packages/serf/src/snapshot/snapshot-state.ts";

/**
 * How a disk fails. `full`: only the beginning of a write is stored. `unwritable`: nothing is
 * stored. `rename`: a new file cannot replace the old one.
 */
export type DiskError = "full" | "unwritable" | "rename";

/** The delay before retrying a failed compaction. */
const RETRY_MS = 30_000;
/** The number of bytes lost in a torn write. */
const TORN_BYTES = 7;

export class MemorySnapshot {
  /** How writes currently fail, or `undefined` while the disk works. */
  error: DiskError | undefined;
  /** How many writes failed. */
  failureCount = 0;
  /** The number of successful compactions. */
  compactionCount = 0;
  readonly #nowMs: () => number;
  #chunks: Uint8Array[] = [];
  #byteCount = 0;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  get byteCount(): number {
    return this.#byteCount;
  }

  /** Replays the snapshot to recover the state of a restarting member. */
  recover(): RecoveredState {
    return replaySnapshot(this.#join(), { rejoinAfterLeave: false }).state.copy();
  }

  /** Opens the snapshot for writing. Call it once each time the member starts. */
  open(): SnapshotRecorder {
    const bytes = this.#join();
    const { completeBytes, state } = replaySnapshot(bytes, { rejoinAfterLeave: false });
    // Discard an incomplete last line, which would otherwise corrupt the next appended record.
    this.#replace(bytes.subarray(0, completeBytes));
    const log = new SnapshotLog(
      state instanceof SnapshotState ? state : new SnapshotState({ rejoinAfterLeave: false }),
    );
    let noCompactionBeforeMs = -Infinity;
    const write = (record: (nowMs: number) => void): void => {
      const nowMs = this.#nowMs();
      record(nowMs);
      if (!log.mustCompact && !this.#append(log.takePending())) log.markLost();
      if (nowMs < noCompactionBeforeMs || !log.wantsCompaction(this.#byteCount)) return;
      const isWritten = this.#rewrite(log.beginCompaction());
      log.endCompaction(isWritten ? "done" : "failed", nowMs);
      if (!isWritten) noCompactionBeforeMs = nowMs + RETRY_MS;
    };
    return {
      record: (event, memberTime) => write((nowMs) => log.record(event, memberTime, nowMs)),
      recordClock: (memberTime) => write((nowMs) => log.recordClock(memberTime, nowMs)),
      recordCoordinate: (coordinate) => write((nowMs) => log.recordCoordinate(coordinate, nowMs)),
      recordGone: (name) => write((nowMs) => log.recordGone(name, nowMs)),
      recordAbsent: (name) => write((nowMs) => log.recordAbsent(name, nowMs)),
      recordRun: (position) => write((nowMs) => log.recordRun(position, nowMs)),
      recordSkip: (lamportTime) => write((nowMs) => log.recordEventClock(lamportTime, nowMs)),
      recordCluster: (id) => write((nowMs) => log.recordCluster(id, nowMs)),
      recordArrival: (eventTime) => write((nowMs) => log.recordArrival(eventTime, nowMs)),
      recordCall: (position) => write((nowMs) => log.recordCall(position, nowMs)),
      recordCopy: (hash) => write((nowMs) => log.recordCopy(hash, nowMs)),
      recordLeave(settled) {
        write((nowMs) => log.recordLeave(nowMs));
        settled();
      },
    };
  }

  /** Removes the end of the last write, as if the machine had lost power. */
  tear(): void {
    const bytes = this.#join();
    this.#replace(bytes.subarray(0, Math.max(0, bytes.length - TORN_BYTES)));
  }

  #append(bytes: Uint8Array): boolean {
    if (bytes.length === 0) return true;
    const writesAllBytes = this.error === undefined || this.error === "rename";
    if (!writesAllBytes) this.failureCount += 1;
    const half = this.error === "full" ? bytes.length >> 1 : 0;
    const written = writesAllBytes ? bytes : bytes.subarray(0, half);
    this.#chunks.push(written);
    this.#byteCount += written.length;
    return writesAllBytes;
  }

  #rewrite(content: Uint8Array): boolean {
    if (this.error !== undefined) {
      this.failureCount += 1;
      return false;
    }
    this.compactionCount += 1;
    this.#replace(content);
    return true;
  }

  #replace(bytes: Uint8Array): void {
    this.#chunks = [bytes];
    this.#byteCount = bytes.length;
  }

  #join(): Uint8Array {
    const bytes = new Uint8Array(this.#byteCount);
    let at = 0;
    for (const chunk of this.#chunks) {
      bytes.set(chunk, at);
      at += chunk.length;
    }
    this.#chunks = [bytes];
    return bytes;
  }
}
