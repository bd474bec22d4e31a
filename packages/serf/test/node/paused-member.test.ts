import { describe, expect, it } from "vitest";
import { createTestNetwork } from "@x/serf/testing";

async function withPausedMember() {
  const network = createTestNetwork({ latencyMs: 1 });
  const [asker] = await network.startCluster(["asker", "other"]);
  const handled: string[] = [];
  await network.start({
    name: "sleeper",
    join: "asker",
    onEvent: (event) => void (event.kind === "query" && handled.push(event.name)),
  });
  await network.advance(5_000);
  network.pause("sleeper");
  return { network, asker, handled };
}

describe("a member that was paused", () => {
  it("is marked as failed, and recovers when resumed", async () => {
    const { network, asker } = await withPausedMember();

    await network.until(() => asker.member("sleeper")?.status === "failed", { withinMs: 60_000 });
    network.resume("sleeper");

    await network.until(() => asker.member("sleeper")?.status === "alive", { withinMs: 60_000 });
  });

  it.each([{}, { filterNodes: ["sleeper"] }])(
    "runs only the queries that have not expired: %o",
    async (options) => {
      const { network, asker, handled } = await withPausedMember();
      asker.query("patient", "", { ...options, timeoutMs: 30_000 });
      for (let count = 0; count < 20; count += 1)
        asker.query("expired", "", { ...options, timeoutMs: 500 });
      await network.advance(3_400);
      asker.query("recent", "", { ...options, timeoutMs: 1_000 });
      await network.advance(100);

      network.resume("sleeper");
      await network.advance(5_000);

      expect(handled).toEqual(["patient", "recent"]);
    },
  );
});
