import { afterEach, expect, it, vi } from "vitest";
import { startSerf } from "@x/serf/node";
import { createTestNetwork } from "@x/serf/testing";

afterEach(() => void vi.restoreAllMocks());

it("closeReason is undefined while running, and `requested` after `close`", async () => {
  const [serf] = await createTestNetwork().startCluster(["web-1"]);
  const before = serf.closeReason;

  await serf.close();

  expect([before, serf.closeReason]).toEqual([undefined, "requested"]);
});

it.each([
  ["with a warning", {}, 1],
  ["without a warning if onReport is set", { onReport: () => undefined }, 0],
])("closeReason reports a lost name conflict, %s", async (_, options, warningCount) => {
  const warned = vi.spyOn(process, "emitWarning").mockReturnValue();
  await using network = createTestNetwork();
  const [first] = await network.startCluster(["web-1", "web-2", "web-3"]);
  const transport = network.transport("twin");
  const twin = await startSerf({ ...options, name: "web-1", transport, join: "web-2" });

  expect(await network.until(twin.closed)).toBeUndefined();
  await twin.close();

  expect([twin.closeReason, first.closeReason]).toEqual(["name-conflict", undefined]);
  expect(warned).toHaveBeenCalledTimes(warningCount);
});

it.each([true, false])(
  "both members warn about a name conflict that cannot be resolved (vote: %s)",
  async (resolveNameConflicts) => {
    const warned = vi.spyOn(process, "emitWarning").mockReturnValue();
    await using network = createTestNetwork();
    const options = { name: "web-1", resolveNameConflicts };
    const first = await network.start(options);
    const twin = await startSerf({ ...options, transport: network.transport("twin") });

    for (let round = 0; round < 2; round += 1) {
      await network.until(twin.join("web-1"));
      await network.advance(20_000);
    }

    expect([first.state, twin.state]).toEqual(["alive", "alive"]);
    const warning = [expect.stringContaining('is also named "web-1"'), { code: "NAME_CONFLICT" }];
    expect(warned.mock.calls).toEqual([warning, warning]);
    await twin.close();
  },
);
