/**
 * The faults that the membership benchmark injects, in the order of the results table. Each fault
 * ends with all members running.
 */
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { type FaultCluster, pause, timeUntil } from "./cluster.ts";
import type { FaultMember } from "./member.ts";

/** The outcome of injecting a fault, and the members to evaluate afterwards. */
interface FaultRun {
  /**
   * Members that stayed healthy and reachable. It is a false positive if one of them declares
   * another one failed.
   */
  readonly healthy: readonly FaultMember[];
  /** Members that are expected to receive every user event eventually. */
  readonly receivers: readonly FaultMember[];
  readonly detectMs?: number | undefined;
}

export interface Fault {
  readonly name: string;
  readonly title: string;
  /** Whether the fault stops every member, in which case no user events are sent. */
  readonly stopsAll?: boolean;
  /** Injects the fault and then repairs it. */
  readonly run: (cluster: FaultCluster, random: () => number) => Promise<FaultRun>;
}

function loss(percent: number): Fault {
  return {
    name: `loss-${percent}`,
    title: `${percent} % of all packets lost for 30 s`,
    run: async ({ members }) => {
      for (const { host } of members) host.drop([`numgen random mod 100 < ${percent} drop`]);
      await pause(30_000);
      for (const { host } of members) host.drop([]);
      return { healthy: members, receivers: members };
    },
  };
}

export const faults: readonly Fault[] = [
  {
    name: "none",
    title: "nothing goes wrong for 45 s",
    run: ({ members }) => Promise.resolve({ healthy: members, receivers: members }),
  },
  loss(20),
  loss(40),
  {
    name: "one-way",
    title: "three members hear others but are not heard for 20 s",
    run: async (cluster) => {
      const { members } = cluster;
      const mute = members.slice(0, 3);
      const rules = mute.map(({ host }) => `ip saddr ${host.address} drop`);
      const others = members.slice(3);
      for (const { host } of others) host.drop(rules);
      const detectMs = await detection(cluster, others, mute, 20_000);
      for (const { host } of others) host.drop([]);
      return { healthy: others, receivers: members, detectMs };
    },
  },
  {
    name: "partitions",
    title: "three partitions at random, of 5 to 20 s each",
    run: async ({ members }, random) => {
      for (let round = 0; round < 3; round += 1) {
        const left = members.filter(() => random() < 0.5);
        const right = members.filter((member) => !left.includes(member));
        partition(left, right);
        await pause(5_000 + random() * 15_000);
        for (const { host } of members) host.drop([]);
        await pause(random() * 5_000);
      }
      return { healthy: [], receivers: members };
    },
  },
  {
    name: "paused",
    title: "three processes stand still for 15 s",
    run: async (cluster) => {
      const { members } = cluster;
      const paused = members.slice(3, 6);
      const healthy = members.filter((member) => !paused.includes(member));
      for (const member of paused) member.pause();
      const detectMs = await detection(cluster, healthy, paused, 15_000);
      for (const member of paused) member.resume();
      return { healthy, receivers: members, detectMs };
    },
  },
  {
    name: "killed",
    title: "three processes killed, and started again",
    run: async (cluster) => {
      const killed = cluster.members.slice(6, 9);
      const healthy = cluster.members.filter((member) => !killed.includes(member));
      await Promise.all(killed.map((member) => member.kill()));
      const detectMs = await timeUntil(() => cluster.list(healthy, killed, "failed"));
      await Promise.all(killed.map((member) => member.start()));
      return { healthy, receivers: healthy, detectMs };
    },
  },
  {
    name: "disk-full",
    title: "no room on the disk of the snapshots for 20 s",
    run: async ({ members }) => {
      const filler = `${members[0]?.snapshotFile}.filler`;
      try {
        writeFileSync(filler, new Uint8Array(1 << 27));
      } catch (error) {
        // ENOSPC is expected. The partially written file keeps the disk full.
        if (!(error instanceof Error) || !error.message.startsWith("ENOSPC")) throw error;
      }
      if (!existsSync(filler)) throw new Error("the disk could not be filled");
      await pause(20_000);
      rmSync(filler);
      return { healthy: members, receivers: members };
    },
  },
  {
    name: "restart-all",
    title: "all killed at once, and started from their snapshots",
    stopsAll: true,
    run: async ({ members }) => {
      await Promise.all(members.map((member) => member.kill()));
      await Promise.all(members.map((member) => member.start()));
      return { healthy: [], receivers: [] };
    },
  },
];

/**
 * Waits for the duration of a fault (`faultMs`), and measures the failure detection time meanwhile.
 *
 * @returns the milliseconds until all observers listed the victims as failed, or `undefined` if
 *   that did not happen during the fault.
 */
async function detection(
  cluster: FaultCluster,
  observers: readonly FaultMember[],
  victims: readonly FaultMember[],
  faultMs: number,
): Promise<number | undefined> {
  const start = performance.now();
  const detectMs = await timeUntil(() => cluster.list(observers, victims, "failed"), faultMs);
  await pause(faultMs - (performance.now() - start));
  return detectMs;
}

/** Partitions the two groups by dropping packets in both directions. */
function partition(left: readonly FaultMember[], right: readonly FaultMember[]): void {
  const from = (members: readonly FaultMember[]): string[] =>
    members.map(({ host }) => `ip saddr ${host.address} drop`);
  for (const { host } of left) host.drop(from(right));
  for (const { host } of right) host.drop(from(left));
}
