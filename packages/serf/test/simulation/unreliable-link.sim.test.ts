/** Tests the default flap damping settings with one member whose link keeps dropping. */
import { createTestNetwork } from "@x/serf/testing";
import { SeededRandom } from "@x/simulator";
import { workload } from "@x/test-support";
import { describe, expect, it } from "vitest";

const SEEDS = workload({ local: [1], full: [1, 2, 3, 4] });

type Dropout = readonly [downSeconds: number, upSeconds: number];

function repeat(count: number, dropout: (index: number) => Dropout): Dropout[] {
  return Array.from({ length: count }, (_, index) => dropout(index));
}

/** Cuts off one of five members for each dropout, and returns what its peers saw on average. */
async function observe(seed: number, dropouts: readonly Dropout[]) {
  await using network = createTestNetwork({ seed, latencyMs: 1 });
  let failureCount = 0;
  const peers = await network.startCluster(["web-1", "web-2", "web-3", "web-4"], {
    onEvent: (event) => void (event.kind === "member-failed" && (failureCount += 1)),
  });
  await network.start({ name: "laptop", join: "web-1" });
  await network.advance(20_000);
  const wrongPeers = () => peers.filter((peer) => peer.member("laptop")?.status !== "alive");

  let wrongSeconds = 0;
  for (const [downSeconds, upSeconds] of dropouts) {
    network.partition(["laptop"]);
    await network.advance(downSeconds * 1_000);
    network.heal();
    for (let second = 0; second < upSeconds; second += 1) {
      await network.advance(1_000);
      wrongSeconds += wrongPeers().length / peers.length;
    }
  }
  await network.advance(40_000);

  expect(wrongPeers()).toHaveLength(0);
  return { wrongSeconds, failureCount: failureCount / peers.length };
}

describe.each(SEEDS)("a member with an unreliable link (seed %i)", (seed) => {
  const random = new SeededRandom(seed);

  it.each([
    ["two dropouts", repeat(2, () => [10, random.between(30, 45)])],
    [
      "ten minutes of flaky Wi-Fi",
      repeat(12, () => [random.pick([1, 2, 3, 5, 8, 20]), random.between(10, 80)]),
    ],
    [
      "one dropout among many of 3 s",
      repeat(24, (index) => [index === 3 ? 10 : 3, random.between(12, 25)]),
    ],
  ])("is listed as alive soon after it reconnects: %s", async (_title, dropouts) => {
    const { wrongSeconds, failureCount } = await observe(seed, dropouts);

    expect(failureCount).toBeGreaterThan(0);
    expect(wrongSeconds).toBeLessThanOrEqual(15);
  });

  const flaps = repeat(15, () => [random.between(8, 12), random.between(4, 8)]);

  it("causes at most five failure events if its link flaps fifteen times", async () => {
    const { failureCount } = await observe(seed, flaps);

    expect(failureCount).toBeGreaterThan(0);
    expect(failureCount).toBeLessThanOrEqual(5);
  });
});
