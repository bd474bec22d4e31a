/**
 * Invariant: replaying a snapshot restores its member's alive list and Lamport clocks.
 *
 * Source: Serf specification §14.
 */
import type { RecoveredState, Serf } from "@x/serf";

/** How often a member writes its Lamport clock for membership to the snapshot. */
export const CLOCK_WRITTEN_EVERY_MS = 500;

/**
 * Lists the differences between a member's state and the state recovered from its snapshot. Call it
 * only after the cluster has settled.
 *
 * @param settledMemberTime - a value of the member clock that is old enough to have been written.
 */
export function snapshotDifferences(
  core: Serf,
  recovered: RecoveredState,
  settledMemberTime: bigint,
): readonly string[] {
  const differences: string[] = [];
  const alive = core
    .members()
    .filter(({ status }) => status === "alive")
    .map(({ name, endpoint }) => `${name} ${endpoint.address}:${endpoint.port}`);
  const remembered = [...recovered.alive].map(([name, address]) => `${name} ${address}`);
  if (alive.toSorted().join() !== remembered.toSorted().join()) {
    differences.push(`alive ${alive.join()}, remembered ${remembered.join()}`);
  }
  // Subtract 1, because a Lamport clock holds the next time to use, whereas the snapshot holds the
  // last time used.
  if (recovered.lamportTime < settledMemberTime - 1n) {
    differences.push(`member clock ${settledMemberTime}, remembered ${recovered.lamportTime}`);
  }
  const { lamportTimes } = core;
  const clocks = [
    ["member", lamportTimes.member, recovered.lamportTime],
    ["event", lamportTimes.event, recovered.eventLamportTime],
    ["query", lamportTimes.query, recovered.queryLamportTime],
  ] as const;
  for (const [clock, time, rememberedTime] of clocks) {
    if (rememberedTime < time) continue;
    differences.push(`${clock} clock ${time}, remembered ${rememberedTime}`);
  }
  return differences;
}
