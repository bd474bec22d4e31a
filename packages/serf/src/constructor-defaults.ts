/** Supplies defaults for the snapshot methods that a caller of `new Serf` may omit. */
import type { SnapshotPort, SnapshotRecorder } from "./serf-context.ts";

/**
 * Replaces the optional methods that a `SnapshotPort` omits with no-ops. Without the data that
 * those methods save, a restarted member deduplicates by Lamport time alone, as HashiCorp Serf
 * does.
 */
export function completeSnapshot(port: SnapshotPort): SnapshotRecorder {
  return {
    record: (event, memberTime) => port.record(event, memberTime),
    recordClock: (memberTime) => port.recordClock(memberTime),
    recordCoordinate: (coordinate) => port.recordCoordinate(coordinate),
    recordLeave: (settled) => port.recordLeave(settled),
    recordGone: (name) => port.recordGone?.(name),
    recordAbsent: (name) => port.recordAbsent?.(name),
    recordRun: (position) => port.recordRun?.(position),
    recordSkip: (eventTime) => port.recordSkip?.(eventTime),
    recordCluster: (id) => port.recordCluster?.(id),
    recordArrival: (eventTime) => port.recordArrival?.(eventTime),
    recordCall: (position) => port.recordCall?.(position),
    recordCopy: (hash) => port.recordCopy?.(hash),
  };
}
