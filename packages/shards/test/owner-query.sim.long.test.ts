/** Checks the guarantees of `shards.query` under random faults, up to two at a time. */
import { expect, it } from "vitest";
import { announceService, startSerf } from "@x/serf/node";
import { createTestNetwork } from "@x/serf/testing";
import { followShards, type Shards } from "@x/shards";

const NAMES = ["ip-10-0-1-185.eu-west-1.compute.internal", "web-2", "web-3", "web-4", "web-5"];
const FAULTS = ["restart", "crash", "pause"] as const;
/**
 * Options that disable flap damping. Each member applies flap damping independently, so members
 * could otherwise disagree about a key's owner for 30 s (see the README).
 */
const UNDAMPED = { flapFailureLimit: 0 };
const SEED_COUNT = Math.ceil(Number(process.env["SIM_SEEDS"] ?? 20) / 10);

const seeds = Array.from({ length: SEED_COUNT }, (_, index) => index + 1);

it.each(seeds)(
  "a request is handled exactly once unless a member fails during the call (seed %i)",
  async (seed) => {
    await using network = createTestNetwork({ seed, latencyMs: 1 + (seed % 20), lossRatio: 0.02 });
    const random = network.transport("dice").simulation?.random ?? Math.random;
    const sleep = (ms: number) =>
      new Promise<void>((resolve) => network.clock.startTimer(resolve, ms));
    const runs = new Map<number, string[]>();
    const faultWindows: { name: string; fromMs: number; untilMs: number }[] = [];
    const stops = new Map<string, () => Promise<void>>();
    const views = new Map<string, Shards>();
    const ownedAfterPause: string[] = [];
    const start = async (name: string): Promise<void> => {
      const serf = await startSerf({
        name,
        transport: network.transport(name),
        retryJoin: "router",
        ...UNDAMPED,
      });
      const shards = followShards(serf, { service: "count" });
      views.set(name, shards);
      const query = shards.query<number, string>("who");
      const respond = (_key: string, call: number): string => {
        runs.set(call, [...(runs.get(call) ?? []), name]);
        return name;
      };
      void query.answer(respond, { onProblem() {} });
      stops.set(name, await announceService(serf, { name: "count", port: 8080 }));
    };
    const router = await network.start({ name: "router", ...UNDAMPED });
    await network.until(Promise.all(NAMES.map(start)));
    const query = followShards(router, { service: "count" }).query<number, string>("who");

    const calls: Promise<{ answer: string; fromMs: number; untilMs: number }>[] = [];
    const callOften = (): void => {
      const fromMs = network.clock.nowMs();
      const pending = query.ask(`user:${calls.length % 97}`, calls.length, { timeoutMs: 60_000 });
      calls.push(
        pending
          .catch(String)
          .then((answer) => ({ answer, fromMs, untilMs: network.clock.nowMs() })),
      );
      timer = network.clock.startTimer(callOften, 50);
    };
    let timer = network.clock.startTimer(callOften, 0);
    const healthy = new Set(NAMES);
    const injectFaults = async (): Promise<void> => {
      for (let count = 0; count < 4; count += 1) {
        await sleep(random() * 3_000);
        const name = [...healthy][Math.floor(random() * healthy.size)] ?? "";
        const fault = FAULTS[Math.floor(random() * FAULTS.length)];
        const fromMs = network.clock.nowMs();
        healthy.delete(name);
        if (fault === "restart") await stops.get(name)?.();
        else network[fault ?? "crash"](name);
        await sleep(random() ** 2 * 15_000);
        if (fault === "pause") {
          network.resume(name);
          const isLong = network.clock.nowMs() - fromMs >= 2_000;
          if (isLong && views.get(name)?.members.includes(name) === true)
            ownedAfterPause.push(name);
        } else await start(name);
        // Treat the fault as lasting 2 s longer, because peers may learn of the failure only after
        // the member has recovered.
        if (fault !== "restart")
          faultWindows.push({ name, fromMs, untilMs: network.clock.nowMs() + 2_000 });
        healthy.add(name);
      }
    };
    await network.until(Promise.all([injectFaults(), injectFaults()]));
    timer.cancel();

    const results = await network.until(Promise.all(calls));
    const unexplained = results.flatMap((call, number) => {
      const names = runs.get(number) ?? [];
      const faulty = faultWindows
        .filter(({ fromMs, untilMs }) => fromMs <= call.untilMs && call.fromMs <= untilMs)
        .map(({ name }) => name);
      const mayRunTwice = names.some((name) => faulty.includes(name));
      const mayDisagree = faulty.length > 0 && call.answer.includes("membership has not converged");
      const isCorrect =
        (names.length <= 1 || mayRunTwice) && (names.includes(call.answer) || mayDisagree);
      return isCorrect ? [] : [{ ...call, names }];
    });
    expect(unexplained).toEqual([]);
    expect(ownedAfterPause).toEqual([]);
    const failedCount = results.filter(({ answer }) => !NAMES.includes(answer)).length;
    expect(failedCount).toBeLessThan(results.length / 100);
  },
);
