/** The guarantee of `rotateKey`, with real cores on a simulated network. */
import { SeededRandom } from "@x/simulator";
import { runCount, workload } from "@x/test-support";
import { afterEach, describe, expect, it, vi } from "vitest";
import { MemorySnapshot } from "../support/memory-snapshot.ts";
import { isSuccess, OLD_KEY, type Result, RotatingCluster } from "../support/rotating-cluster.ts";

afterEach(() => vi.restoreAllMocks());

const latency = { kind: "uniform", minMs: 0.5, maxMs: 20 } as const;
const seeds = (count: number): number[] => Array.from({ length: count }, (_, index) => index + 1);
const messageOf = ([result]: Result[]): unknown =>
  result instanceof Error ? result.message : result;

async function expectSuccess(cluster: RotatingCluster, names = cluster.names): Promise<void> {
  const [result] = await cluster.rotate(["m0"]);
  if (!isSuccess(result)) expect.fail(`the rotation stopped: ${String(result)}`);
  expect(result.key).not.toBe(OLD_KEY);
  expect(cluster.savedKeys(names)).toEqual(names.map(() => [result.key]));
}

describe("a key rotation", () => {
  it("locks nobody out if it begins while another one retries its last removal", async () => {
    const keys = [1, 2].map((fill) => new Uint8Array(32).fill(fill));
    for (let afterMs = 3_200; afterMs <= 3_500; afterMs += 10) {
      const files = new Map(["m0", "m1", "m2", "m3", "m4"].map((name) => [name, keys]));
      const cluster = new RotatingCluster({ seed: 1, memberCount: 5, network: { latency } }, files);

      await cluster.rotate(["m0", { lossIndex: 5 }], ["m1", { afterMs }]);

      expect({ afterMs, isSplit: cluster.isSplit }).toEqual({ afterMs, isSplit: false });
    }
  });

  it("locks nobody out despite overlaps, kills, crashes and pauses, and a rerun finishes it", async () => {
    const outcomes = new Set<string>();
    for (const seed of seeds(runCount(150))) {
      const random = new SeededRandom(seed).fork("story");
      const network = { latency, lossRatio: random.pick([0, 0, 0.05]) };
      const cluster = new RotatingCluster({ seed, memberCount: 5, network });
      const { simulation } = cluster;
      const [killIndex, faultIndex] = [1, 2].map(() => random.pick([0, 1, 2, 3, 4, 5, -1, -1, -1]));
      const before = (_: string, index: number): "kill" | undefined => {
        if (index === faultIndex) {
          const pauseMs = random.pick([0, 0, 2_500, 20_000]);
          simulation.after(random.pick([0, 5, 20]), () =>
            pauseMs === 0 ? simulation.crash("m4") : simulation.pause("m4").forMs(pauseMs),
          );
        }
        return index === killIndex ? "kill" : undefined;
      };
      const hidesNames = random.pick([false, true]);
      const afterMs = random.pick([0, 20, 50, 80, 120, 160, 250, 400]);
      const second = random.pick([false, true]) ? [["m1", { afterMs, hidesNames }] as const] : [];

      const results = await cluster.rotate(["m0", { before, hidesNames }], ...second);
      simulation.runFor(25_000);

      expect({ seed, isSplit: cluster.isSplit }).toEqual({ seed, isSplit: false });
      if (results.some(isSuccess)) expect(cluster.savedKeys().flat()).not.toContain(OLD_KEY);
      for (const each of results)
        outcomes.add(isSuccess(each) ? "rotated" : each === "killed" ? each : "stopped");
      if (!simulation.isRunning("m4")) {
        cluster.restart("m4");
        cluster.join("m4", "m0", { attempts: 10 });
      }
      simulation.runUntil(() => cluster.agreesOn(cluster.names), { withinMs: 120_000 });
      await expectSuccess(cluster);
      vi.restoreAllMocks();
    }
    expect([...outcomes].toSorted()).toEqual(["killed", "rotated", "stopped"]);
  }, 300_000);

  it.each(seeds(workload({ local: 1, full: 5 })))(
    "asks no question among 50 members that lose every tenth packet and resend nothing (seed %i)",
    async (seed) => {
      // HashiCorp Serf members never resend a response, so nearly every attempt lacks some.
      const options = { reaskMemberLimit: 0 };
      const cluster = new RotatingCluster({ seed, memberCount: 50, network: { latency }, options });
      cluster.simulation.impair({ from: "all", to: "all", lossRatio: 0.1 });

      await expectSuccess(cluster);
    },
  );

  it.each([false, true])(
    "names a member that falls silent (names hidden: %s)",
    async (hidesNames) => {
      // The member is never declared failed.
      const swim = { suspicionMultiplier: 1_000 };
      for (const silentIndex of [0, 1, 2, 3, 4, 5]) {
        const cluster = new RotatingCluster({ seed: 1, memberCount: 3, swim });
        const before = (_: string, index: number): void => {
          if (index === silentIndex) cluster.simulation.crash("m2");
        };

        const results = await cluster.rotate(["m0", { before, hidesNames }]);

        expect(messageOf(results)).toMatch(/would lock out m2 \(no response\).*force-leave/);
        // The fourth operation is `use`.
        expect(String(messageOf(results)).includes("may already be in use")).toBe(silentIndex >= 3);
        expect(cluster.isSplit).toBe(false);
      }
    },
  );

  it("waits for a failed member, and still asks about it after a plain force-leave", async () => {
    const cluster = new RotatingCluster({ seed: 1, memberCount: 2 });
    cluster.simulation.crash("m1");
    cluster.simulation.runFor(60_000);

    expect(messageOf(await cluster.rotate(["m0", { assumeGone: ["*"] }]))).toBe(
      "a new key would lock out m1 (failed). Bring each back, or force-leave it with 'prune' if it is gone for good, and then rotate again",
    );
    cluster.forceLeave("m0", "m1", { prune: false });

    expect(await cluster.rotate(["m0"])).toMatchObject([{ doubts: { assumeGone: ["m1"] } }]);
    expect(await cluster.rotate(["m0", { assumeGone: ["m1"] }])).toMatchObject([
      { memberCount: 1, leftMembers: ["m1"] },
    ]);
  });

  it("stops for a member that only a peer lists as failed, until it is pruned", async () => {
    const cluster = new RotatingCluster({ seed: 1, memberCount: 2 });
    cluster.simulation.crash("m1");
    cluster.simulation.runFor(60_000);
    cluster.add("late");
    cluster.join("late", "m0");
    cluster.simulation.runFor(5_000);

    expect(messageOf(await cluster.rotate(["late", { assumeGone: ["*"] }]))).toContain(
      "would lock out m1 (m0 cannot reach it)",
    );
    cluster.forceLeave("late", "m1", { prune: true });
    cluster.simulation.runFor(5_000);

    expect(await cluster.rotate(["late"])).toMatchObject([{ memberCount: 2, leftMembers: [] }]);
  });

  it("stops for a member that only a peer knows, and still only suspects", async () => {
    const swim = { suspicionMultiplier: 1_000 };
    const cluster = new RotatingCluster({ seed: 1, memberCount: 2, swim });
    cluster.simulation.crash("m1");
    cluster.simulation.runFor(10_000);
    cluster.add("late");
    cluster.join("late", "m0");
    cluster.simulation.runFor(5_000);

    expect(messageOf(await cluster.rotate(["late"]))).toContain("m1 (m0 cannot reach it)");
  });

  it("asks about the member that left last, even if a peer's report cannot hold all", async () => {
    const options = { queryResponseSizeLimit: 200 };
    const cluster = new RotatingCluster({ seed: 1, memberCount: 2, options });
    for (const name of [
      ...seeds(8).map((index) => `worker-${index}.example`),
      "db-1.example.com",
    ]) {
      cluster.add(name);
      cluster.join(name, "m0");
      cluster.simulation.runFor(5_000);
      cluster.leave(name);
    }
    cluster.add("late");
    cluster.join("late", "m0");
    cluster.simulation.runFor(5_000);

    expect(await cluster.rotate(["late", { assumeGone: ["worker-*"] }])).toMatchObject([
      { doubts: { assumeKeyring: [], assumeGone: ["db-1.example.com"] } },
    ]);
  });

  it("gets a report from a member with more absent peers than fit in one", async () => {
    const name = (index: number): string => `ip-10-0-1-${index}.eu-west-1.compute.internal`;
    const alive = new Map(seeds(200).map((index) => [name(index), `10.0.1.${index}:7946`]));
    const recovered = { ...new MemorySnapshot().recover(), alive };
    const environmentOf = (member: string) => (member === "m1" ? { recovered } : {});
    const cluster = new RotatingCluster({ seed: 1, memberCount: 2, environmentOf });

    expect(await cluster.rotate(["m0"])).toMatchObject([
      {
        doubts: {
          assumeKeyring: [],
          assumeGone: expect.arrayContaining([expect.stringMatching(/^ip-/)]),
        },
      },
    ]);
    expect(await cluster.rotate(["m0", { assumeGone: ["ip-*"] }])).toMatchObject([
      { memberCount: 2 },
    ]);
  });

  it.each([
    [{ unsaved: ["m2"] }, "would lose the new key on m2 (no keyring file)"],
    [{ full: ["m2"] }, "cannot install and save the new key on m2 (no space left on device)"],
    [{ memberCount: 1 }, "this member knows no other"],
  ])("changes nothing with %j", async (setup, text) => {
    const cluster = new RotatingCluster({ seed: 1, memberCount: 3, ...setup });

    expect(messageOf(await cluster.rotate(["m0"]))).toContain(text);
    expect(cluster.savedKeys()).toEqual(cluster.names.map(() => [OLD_KEY]));
  });

  it("stops if a member joins with the old key, and the next rotation includes it", async () => {
    const cluster = new RotatingCluster({ seed: 1, memberCount: 3, network: { latency } });
    const before = (_: string, index: number): void => {
      if (index !== 2) return;
      cluster.add("late");
      cluster.join("late", "m0");
      cluster.simulation.runFor(1_000);
    };

    expect(messageOf(await cluster.rotate(["m0", { before }]))).toContain("late joined or left");
    await expectSuccess(cluster);
  });
});
