/** Tests the event delivery guarantees through the public API. */
import { describe, expect, it } from "vitest";
import type { RunningSerf, StartSerfOptions } from "@x/serf/node";
import { createTestNetwork, type SerfTestNetwork } from "@x/serf/testing";
import { TestNetwork } from "@x/swim/testing";
import { startInProcessSerf } from "../../src/node/start-serf.ts";

/**
 * Starts a member and records its events in `got`: the name of each user event, and the reason and
 * dropped count of each overflow event.
 */
async function start(
  network: SerfTestNetwork,
  name: string,
  options: StartSerfOptions = {},
): Promise<{ serf: RunningSerf; got: string[] }> {
  const serf = await network.start({ userEventSizeLimit: 9_216, ...options, name });
  const got: string[] = [];
  void (async (events) => {
    for await (const event of events) {
      if (event.kind === "user") got.push(event.name);
      if (event.kind === "overflow") got.push(`${event.reason} ${event.droppedCount}`);
    }
  })(serf.events());
  return { serf, got };
}

describe("a job that starts, sends and leaves at once", () => {
  it.each([
    { latencyMs: 1, count: 600, bytes: 400 },
    { latencyMs: 40, count: 1, bytes: 4_000 },
    { latencyMs: 150, count: 1, bytes: 1 },
  ])("delivers all its events on every run: %j", async ({ bytes, count, latencyMs }) => {
    await using network = createTestNetwork({ latencyMs });
    const { got } = await start(network, "web-1");

    for (const name of ["job-1", "job-2"]) {
      const { serf } = await start(network, name, { retryJoin: ["web-1"] });
      for (let index = 0; index < count; index += 1)
        serf.userEvent("deploy", new Uint8Array(bytes));
      await network.until(serf.leave());
      await serf.close();
    }

    await network.advance(100);
    expect(got).toEqual(Array(2 * count).fill("deploy"));
  });

  it.each(["before", "after"])(
    "learns how many events were unsent if it is partitioned %s its join",
    async (when) => {
      await using network = createTestNetwork({ latencyMs: 1 });
      await start(network, "web-1");
      if (when === "before") network.partition(["web-1"]);
      const { serf } = await start(network, "job", { retryJoin: ["web-1"] });
      await network.advance(1_000);
      network.partition(["web-1"]);
      const unsentCounts: number[] = [];

      for (const name of ["a", "b", "c"]) serf.userEvent(name);
      await network.until(serf.leave({ onUnsent: (count) => unsentCounts.push(count) }), {
        withinMs: 6_000,
      });

      expect(unsentCounts).toEqual([3]);
    },
  );
});

it("a consumer is notified of the number of missed events, and gets the rest in order", async () => {
  // This listener is how a member in a worker thread notifies the consumers in its parent thread.
  const overflows: unknown[] = [];
  await using network: SerfTestNetwork = new TestNetwork(
    (given: StartSerfOptions, host) =>
      startInProcessSerf(
        { ...given, ...host },
        { onOverflow: (one) => overflows.push(one), finishHandlers: () => false },
      ),
    { latencyMs: 1 },
  );
  const { serf } = await start(network, "web-1", { eventBufferSlots: 1 });
  const { got } = await start(network, "web-2", { join: "web-1" });
  network.partition(["web-2"]);

  for (const name of ["a", "b", "c"]) serf.userEvent(name);
  await network.advance(100_000);
  for (const name of ["d", "e"]) serf.userEvent(name);
  network.heal();
  await network.advance(45_000);

  expect(got.toSorted((a, b) => a.length - b.length)).toEqual(["d", "e", "missed 3"]);
  expect(overflows).toEqual([{ kind: "overflow", droppedCount: 3, reason: "missed" }]);
});
