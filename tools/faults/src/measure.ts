/** Injects one fault into a cluster and measures its effects. */
import { type FaultCluster, type FaultFigures, pause, timeUntil } from "./cluster.ts";
import type { Fault } from "./faults.ts";
import type { FaultMember } from "./member.ts";

/** How long to wait for the next periodic push/pull to deliver missing events. */
const pushPullTimeoutMs = 40_000;
/** The minimum duration of a measurement, which keeps results comparable between clusters. */
const minDurationMs = 45_000;

export async function measure(
  cluster: FaultCluster,
  fault: Fault,
  random: () => number,
): Promise<FaultFigures> {
  const { members } = cluster;
  const failuresBefore = new Map(members.map((member) => [member, member.declaredFailed.length]));
  const cpuBefore = total(members.map(({ cpuMs }) => cpuMs));
  const datagramsBefore = total(members.map(({ host }) => host.datagramsSent));
  const start = performance.now();

  // The first nine members send no events, because faults may isolate, pause or kill them.
  const eventTraffic = fault.stopsAll === true ? undefined : cluster.talk(members.slice(9));
  const { detectMs, healthy, receivers } = await fault.run(cluster, random);
  const agreeMs = await cluster.agreement();
  await pause(minDurationMs - (performance.now() - start));
  const memberMinutes = ((performance.now() - start) / 60_000) * members.length;
  const cpuMs = total(members.map((member) => member.cpuMs)) - cpuBefore;
  const datagrams = total(members.map(({ host }) => host.datagramsSent)) - datagramsBefore;

  const events = (await eventTraffic?.end()) ?? [];
  await timeUntil(
    () => Promise.resolve(cluster.missing(events, receivers) === 0),
    pushPullTimeoutMs,
  );
  // Wait for the last member events, which coalescing delays by up to 3 s, before counting false
  // positives.
  await pause(3_000);
  const expectedCount = events.length * receivers.length;
  return {
    ...(detectMs === undefined ? {} : { detectMs }),
    ...(healthy.length === 0
      ? {}
      : { falseFailures: countFalsePositives(healthy, failuresBefore) }),
    agreeMs,
    ...(expectedCount === 0
      ? {}
      : { lostPerThousand: (cluster.missing(events, receivers) * 1_000) / expectedCount }),
    cpuMsPerMemberMinute: cpuMs / memberMinutes,
    datagramsPerMemberMinute: datagrams / memberMinutes,
  };
}

/**
 * Counts how often a healthy member declared another healthy member failed. `before` holds the
 * number of failures that each member had reported before the fault, which are skipped.
 */
function countFalsePositives(
  healthy: readonly FaultMember[],
  before: ReadonlyMap<FaultMember, number>,
): number {
  const names = new Set(healthy.map(({ name }) => name));
  return healthy.flatMap((member) =>
    member.declaredFailed.slice(before.get(member)).filter((name) => names.has(name)),
  ).length;
}

function total(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0);
}
