import { describe, expect, it, onTestFinished } from "vitest";
import { SwimError } from "@x/swim";
import { startSwim } from "@x/swim/node";
import { createTestNetwork } from "@x/swim/testing";
import { SeedPoller, type SeedPollerOptions } from "../../src/node/joining/seed-poller.ts";
import { longDelay } from "../../src/node/runtime/long-timer.ts";

interface Setup {
  /** `fast` and `slow` resolve to the seed, and names that start with `bad` fail slowly. */
  readonly seeds: readonly string[];
  readonly isPolling?: boolean;
  readonly isSrv?: boolean;
  readonly hasSlowSource?: boolean;
  readonly intervalMs?: number;
  readonly maxAttempts?: number;
}

const SLOW_MS = 60_000;

/** Prepares a poller for a member named `seed`, which the test starts. */
async function polling({ seeds, intervalMs = 1_000, maxAttempts = 0, ...setup }: Setup) {
  const network = createTestNetwork();
  const wait = (ms: number, signal?: AbortSignal) =>
    longDelay(ms, signal, (end) => network.clock.startTimer(end, ms));
  const reserved = network.transport("seed");
  await reserved.close();
  const lookups: string[] = [];
  const resolve = async (text: string) => {
    lookups.push(text);
    if (/^(?:slow|bad)/.test(text)) await wait(SLOW_MS);
    if (text.startsWith("bad")) throw new SwimError("unresolved-address", "timed out");
    return [{ text, endpoint: reserved.localEndpoint }];
  };
  const transport = network.transport("member");
  Object.assign(transport.simulation ?? {}, { resolve });
  const swim = await startSwim({ name: "member", transport });
  const readList: SeedPollerOptions["readList"] = async (_, lookUp) => {
    if (setup.hasSlowSource) await lookUp("source", () => resolve("bad")).catch(() => []);
    const origins = new Map(setup.isSrv ? seeds.map((seed) => [seed, "_srv"]) : []);
    return { addresses: seeds, unresolved: [], origins };
  };
  const steps: string[] = [];
  const start = (): SeedPoller => {
    const poller = new SeedPoller({
      member: {
        endpoint: swim.localMember.endpoint,
        liveCount: () => swim.members.length,
        endpoints: () => ({ live: swim.members.map(({ endpoint }) => endpoint), left: [] }),
        resolve,
        join: (addresses, options) => swim.join(addresses, options),
      },
      attempts: setup.isPolling
        ? undefined
        : {
            readList,
            join: ({ addresses }, options) => swim.join(addresses, options),
            maxAttempts,
            onStep: ({ kind }) => void steps.push(kind),
          },
      ready: swim.ready,
      readList,
      onOutcomes() {},
      intervalMs,
      wait,
      random: () => 0.5,
    });
    onTestFinished(async () => {
      poller.stop();
      await swim.close();
      await network.close();
    });
    return poller;
  };
  const joinsWithin = async (ms: number): Promise<boolean> => {
    await network.advance(ms);
    return swim.members.length === 2;
  };
  return { joinsWithin, lookups, network, start, steps };
}

describe.each([false, true])("a slow lookup, with isPolling: %s", (isPolling) => {
  it.each([
    [2_000, { seeds: ["bad", "fast"] }],
    [70_000, { seeds: ["bad", "fast"] }],
    [70_000, { seeds: ["fast"], hasSlowSource: true }],
    [5_000, { seeds: [...Array.from({ length: 20 }, (_, index) => `bad${index}`), "fast"] }],
  ])("does not delay a seed that starts after %i ms (%#)", async (afterMs, setup) => {
    const { joinsWithin, network, start } = await polling({ ...setup, isPolling });
    start();
    await network.advance(afterMs);

    await network.start({ name: "seed" });

    expect(await joinsWithin(2_000)).toBe(true);
  });

  it("runs once, and its result is used", async () => {
    const { joinsWithin, lookups, network, start } = await polling({ seeds: ["slow"], isPolling });
    await network.start({ name: "seed" });

    start();

    expect(await joinsWithin(SLOW_MS + (isPolling ? 1_500 : 500))).toBe(true);
    expect(lookups.filter((text) => text === "slow")).toHaveLength(1);
  });

  it("causes no retries after the poller has stopped", async () => {
    const { joinsWithin, network, start } = await polling({ seeds: ["bad", "fast"], isPolling });
    const poller = start();
    await network.advance(5_500);

    poller.stop();
    await network.start({ name: "seed" });

    expect(await joinsWithin(2 * SLOW_MS)).toBe(false);
  });
});

it("contacts an SRV name's resolved hosts without waiting for its slowest", async () => {
  const { joinsWithin, network, start } = await polling({ seeds: ["bad", "fast"], isSrv: true });
  await network.start({ name: "seed" });

  start();

  expect(await joinsWithin(500)).toBe(true);
});

it("keeps the schedule of the other seeds if a lookup is shorter than the interval", async () => {
  const { joinsWithin, network, start } = await polling({
    seeds: ["bad", "fast"],
    intervalMs: 90_000,
  });
  start();
  await network.advance(80_000);

  await network.start({ name: "seed" });

  expect(await joinsWithin(12_000)).toBe(true);
});

it("does not run out of attempts while a lookup is pending", async () => {
  const { network, start, steps } = await polling({ seeds: ["bad", "fast"], maxAttempts: 1 });
  start();

  await network.advance(SLOW_MS - 1);
  expect(steps).toEqual(["started"]);
  await network.advance(2 * SLOW_MS);
  expect(steps).toEqual(["started", "failed", "started", "exhausted"]);
});
