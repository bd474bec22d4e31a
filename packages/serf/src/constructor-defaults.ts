/** Completes what a program of an earlier release gives to `new Serf`. */
import type { SnapshotPort, SnapshotRecorder } from "./serf-context.ts";
import { DEFAULTS, type ResolvedSerfOptions, type SerfOptions } from "./serf-options.ts";

/** Gives their defaults to the fields that a program with its own list of options has left out. */
export function completeOptions(options: SerfOptions): ResolvedSerfOptions {
  const swim = Object.freeze({ repeatedPingCount: 0, ...options.swim });
  return Object.freeze({ ...DEFAULTS, ...options, swim });
}

/** What the port has no method for is not stored. Its restarts then go by Lamport times, as HashiCorp's do. */
export function completeSnapshot(port: SnapshotPort): SnapshotRecorder {
  return {
    record: (event, memberTime) => port.record(event, memberTime),
    recordClock: (memberTime) => port.recordClock(memberTime),
    recordCoordinate: (coordinate) => port.recordCoordinate(coordinate),
    recordLeave: (settled) => port.recordLeave(settled),
    recordGone: (name) => port.recordGone?.(name),
    recordAbsent: (name) => port.recordAbsent?.(name),
    recordRun: (position) => port.recordRun?.(position),
    recordCluster: (id) => port.recordCluster?.(id),
    recordArrival: (eventTime) => port.recordArrival?.(eventTime),
    recordCall: (position) => port.recordCall?.(position),
    recordCopy: (hash) => port.recordCopy?.(hash),
  };
}
