/**
 * An in-memory snapshot that survives simulated restarts. It is written by the real `SnapshotLog`
 * and read by the real parser.
 */
import type { RecoveredState, SnapshotRecorder } from "../../src/serf-context.ts";
import { thisBuild } from "./build.ts";

/**
 * A snapshot recorder that does nothing. Tests copy it and override the methods whose calls they
 * want to observe.
 */
export const NO_DISK: SnapshotRecorder = {
  record() {},
  recordClock() {},
  recordCoordinate() {},
  recordGone() {},
  recordAbsent() {},
  recordRun() {},
  recordSkip() {},
  recordCluster() {},
  recordArrival() {},
  recordCall() {},
  recordCopy() {},
  recordLeave() {},
};

export class MemorySnapshot {
  /** The option of the next process that reads or opens the snapshot. */
  rejoinAfterLeave: boolean;
  #bytes: Uint8Array = new Uint8Array(0);

  constructor(options: { readonly rejoinAfterLeave?: boolean } = {}) {
    this.rejoinAfterLeave = options.rejoinAfterLeave === true;
  }

  /** Copies the file, as a machine image does. */
  clone(): MemorySnapshot {
    const copy = new MemorySnapshot(this);
    copy.#bytes = this.#bytes;
    return copy;
  }

  /** Returns the state that a restarted member would recover. */
  recover({ replaySnapshot } = thisBuild): RecoveredState {
    return replaySnapshot(this.#bytes, { rejoinAfterLeave: this.rejoinAfterLeave }).state.copy();
  }

  /**
   * Opens the snapshot for one process to write to. Every record is stored immediately, without
   * buffering.
   */
  open({ replaySnapshot, SnapshotLog } = thisBuild): SnapshotRecorder {
    const { state } = replaySnapshot(this.#bytes, { rejoinAfterLeave: this.rejoinAfterLeave });
    const log = new SnapshotLog(state);
    const write = (record: () => void): void => {
      record();
      const pending = log.takePending();
      const bytes = new Uint8Array(this.#bytes.length + pending.length);
      bytes.set(this.#bytes);
      bytes.set(pending, this.#bytes.length);
      this.#bytes = bytes;
    };
    return {
      record: (event, memberTime) => write(() => log.record(event, memberTime, 0)),
      recordClock: (memberTime) => write(() => log.recordClock(memberTime, 0)),
      recordCoordinate: (coordinate) => write(() => log.recordCoordinate(coordinate, 0)),
      recordGone: (name) => write(() => log.recordGone(name, 0)),
      recordAbsent: (name) => write(() => log.recordAbsent(name, 0)),
      recordRun: (position) => write(() => log.recordRun(position, 0)),
      recordSkip: (lamportTime) => write(() => log.recordEventClock(lamportTime, 0)),
      recordCluster: (id) => write(() => log.recordCluster(id, 0)),
      recordArrival: (lamportTime) => write(() => log.recordArrival(lamportTime, 0)),
      recordCall: (position) => write(() => log.recordCall(position, 0)),
      recordCopy: (hash) => write(() => log.recordCopy(hash, 0)),
      recordLeave(settled) {
        write(() => log.recordLeave(0));
        settled();
      },
    };
  }

  /** Opens the snapshot like HashiCorp Serf, which records neither positions nor skipped events. */
  openAsHashiCorp(): SnapshotRecorder {
    const recorder = this.open();
    return {
      ...NO_DISK,
      record: (event, memberTime) => {
        recorder.record(event, memberTime);
        const text = Buffer.from(this.#bytes).toString();
        this.#bytes = Buffer.from(text.replaceAll(/^#.*\n/gm, ""));
      },
      recordClock: (memberTime) => recorder.recordClock(memberTime),
      recordLeave: (settled) => recorder.recordLeave(settled),
    };
  }
}
