import { isFullSuite } from "@x/test-support";
import { describe, expect, it } from "vitest";
import { announceService, type RunningSerf } from "@x/serf/node";
import { createTestNetwork, type SerfTestNetwork } from "@x/serf/testing";
import { defineQuery } from "@x/serf/typed";
import { followShards, Shards } from "@x/shards";
import { createTestNetwork as createSwimNetwork } from "@x/swim/testing";

const NAMES = ["ip-10-0-1-185.eu-west-1.compute.internal", "web-2", "web-3", "web-4"] as const;

/**
 * Starts a member that responds to owner queries with its own name. It appends each request that it
 * handles to `handled`.
 */
async function startWorker(network: SerfTestNetwork, name: string, handled: number[] = []) {
  const serf: RunningSerf = await network.start({ name, retryJoin: NAMES });
  const shards = followShards(serf, { service: "count" });
  const query = shards.query<number, string>("who");
  void query.answer((_key, call) => (handled.push(call), name), { onProblem() {} });
  const stop = await network.until(announceService(serf, { name: "count", port: 8080 }));
  return { serf, shards, query, stop };
}

async function startWorkers(network: SerfTestNetwork, handled?: number[]) {
  const workers = [];
  for (const name of NAMES) workers.push(await startWorker(network, name, handled));
  await network.advance(3_000);
  return workers as [(typeof workers)[0], ...typeof workers];
}

describe("an owner query", () => {
  it("is handled by the key's owner, without a round trip for local keys", async () => {
    await using network = createTestNetwork({ latencyMs: 5 });
    const [{ shards, query }] = await startWorkers(network);

    for (let call = 0; call < 12; call += 1) {
      const [key, startMs] = [`user:${call}`, network.clock.nowMs()];
      expect(await network.until(query.ask(key, call))).toBe(shards.owner(key));
      expect(network.clock.nowMs() - startMs).toBe(shards.isMine(key) ? 0 : 10);
    }
  });

  it("follows a redirect when the requester's view is stale", async () => {
    await using network = createTestNetwork({ latencyMs: 1 });
    const [first, ...others] = await startWorkers(network);
    const slow = followShards(first.serf, { service: "count", settleMs: 60_000 });
    const key = ["a", "b", "c", "d"].find((each) => !slow.isMine(each)) ?? "";
    const [owner, next] = slow.owners(key, 2);

    void others.find(({ serf }) => serf.localMember.name === owner)?.stop();
    await network.advance(500);

    expect(await network.until(slow.query("who").ask(key), { withinMs: 10 })).toBe(next);
  });

  it("retries while the owner is busy, and does not blame its handler", async () => {
    await using network = createTestNetwork({ latencyMs: 1 });
    const [owner, router] = await network.startCluster(["a", "b"]);
    const where = ({ name }: { name: string }): boolean => name === "a";
    const slowly = (): Promise<unknown> =>
      new Promise((resolve) => network.clock.startTimer(() => resolve("done"), 500));
    void followShards(owner, { where }).query("work").answer(slowly);
    const query = followShards(router, { where }).query("work");

    const calls = Array.from({ length: 1_100 }, (_, index) => query.ask(`user:${index}`));
    const hasty = query.ask("user:0", undefined, { timeoutMs: 300 });

    await expect(network.until(hasty)).rejects.toMatchObject({ code: "query-limit" });
    expect(new Set(await network.until(Promise.all(calls)))).toEqual(new Set(["done"]));
  });

  it("holds a burst while the owner recovers from a pause, without answering busy", async () => {
    await using network = createTestNetwork({ latencyMs: 1 });
    const [owner, caller] = await network.startCluster(["a", "b"]);
    const shards = followShards(owner, { where: ({ name }) => name === "a" });
    void shards.query("work").answer(() => "done");
    await network.advance(5_000);
    network.pause("a");
    await network.advance(1_500);
    network.resume("a");

    // A plain query shows the owner's first reply, which `ask` would hide by retrying.
    const replies = Array.from({ length: 800 }, (_, index) =>
      defineQuery("work").askMember(caller, "a", [`user:${index}`, null], { timeoutMs: 20_000 }),
    );

    const distinct = new Set(
      (await network.until(Promise.all(replies))).map((each) => JSON.stringify(each)),
    );
    expect([...distinct]).toEqual(['{"value":"done"}']);
  });

  it("names the owner of a foreign key, however many such requests it has held before", async () => {
    await using network = createTestNetwork({ latencyMs: 1 });
    const [member, caller] = await network.startCluster(["a", "b"]);
    const shards = followShards(member, { where: ({ name }) => name === "b" });
    void shards.query("work").answer(() => "done");
    await network.advance(5_000);
    const ask = () =>
      defineQuery("work").askMember(caller, "a", ["user:1", null], { timeoutMs: 20_000 });

    for (let burst = 0; burst < 4; burst += 1)
      await network.until(Promise.all(Array.from({ length: 300 }, ask)));

    expect(await network.until(ask())).toEqual({ owner: "b" });
  });

  it("still responds after its handler has thrown more errors than it has room for calls", async () => {
    await using network = createTestNetwork({ latencyMs: 1 });
    const query = followShards(await network.start({ name: "a" })).query<boolean, string>("work");
    const respond = (_key: string, fails: boolean): string => {
      if (fails) throw new Error("the database is down");
      return "done";
    };
    void query.answer(respond, { onProblem() {} });

    const calls = Array.from({ length: 1_100 }, () => query.ask("user:1", true).catch(String));

    expect([...new Set(await network.until(Promise.all(calls)))]).toEqual([
      expect.stringContaining("the database is down"),
    ]);
    expect(await network.until(query.ask("user:1", false))).toBe("done");
  });

  it("loses no call of a burst that reaches the next owner before the drain does", async () => {
    await using network = createTestNetwork({ latencyMs: 1 });
    const first = await startWorker(network, "web-2");
    const next = await network.start({ name: "web-3", join: "web-2" });
    const lagging = followShards(next, { service: "count", settleMs: 600 });
    void lagging.query("who").answer(() => "web-3");
    await network.until(announceService(next, { name: "count", port: 8080 }));
    const router = followShards(await network.start({ name: "router", join: "web-2" }), {
      service: "count",
    });
    await network.advance(3_000);
    const key = ["a", "b", "c", "d", "e", "f"].find((each) => first.shards.isMine(each)) ?? "";

    void first.stop();
    await network.until(() => router.owner(key) === "web-3");
    expect(lagging.owner(key)).toBe("web-2");
    const query = router.query("who");
    const calls = Array.from({ length: 600 }, () => query.ask(key).catch(String));

    expect(new Set(await network.until(Promise.all(calls)))).toEqual(new Set(["web-3"]));
  });

  it.for(["missing", "silent"])(
    "sheds no backlog that formed while the owner was %s",
    async (state) => {
      await using network = createTestNetwork({ latencyMs: 1 });
      const [owner, router] = await network.startCluster(["a", "b"], { outstandingQueryLimit: 8 });
      const announce = () => network.until(announceService(owner, { name: "work", port: 80 }));
      void followShards(owner, { service: "work" })
        .query("work")
        .answer(() => "done");
      const query = followShards(router, { service: "work" }).query("work");
      if (state === "silent") {
        await announce();
        await network.advance(3_000);
        network.pause("a");
      }

      const calls = Array.from({ length: 20 }, () =>
        query.ask("a", undefined, { timeoutMs: 4_000 }).catch(({ code }) => code),
      );
      await network.advance(2_200);
      if (state === "silent") network.resume("a");
      else await announce();

      expect(new Set(await network.until(Promise.all(calls)))).toEqual(new Set(["done"]));
    },
  );

  it("sheds load before it is handled, so that an overloaded owner's work is not wasted", async () => {
    await using network = createTestNetwork({ latencyMs: 1 });
    const [owner, router] = await network.startCluster(["a", "b"], { outstandingQueryLimit: 8 });
    const where = ({ name }: { name: string }): boolean => name === "a";
    let handledCount = 0;
    const slowly = (): Promise<unknown> => {
      handledCount += 1;
      return new Promise((resolve) => network.clock.startTimer(() => resolve("done"), 1_000));
    };
    void followShards(owner, { where }).query("work").answer(slowly);
    const query = followShards(router, { where }).query("work");

    const calls: Promise<unknown>[] = [];
    while (calls.length < 200) {
      calls.push(query.ask("a", undefined, { timeoutMs: 4_000 }).catch(({ code }) => code));
      await network.advance(100);
    }
    const results = await network.until(Promise.all(calls));

    expect(new Set(results)).toEqual(new Set(["done", "query-limit"]));
    expect(results.filter((each) => each === "done")).toHaveLength(handledCount);
    expect(results.slice(-20)).toContain("done");
  });

  it.for([
    { fault: "partition", silent: ["c"] },
    { fault: "partition", silent: ["c", "d"] },
    { fault: "pause", silent: ["c"] },
  ])("keeps serving the other keys during a $fault of $silent", async ({ fault, silent }) => {
    // The quick suite has a sixtieth of the default slots, and of 3,000 calls per second.
    const [outstandingQueryLimit, callsPerStep] = isFullSuite() ? [4_096, 60] : [64, 1];
    await using network = createTestNetwork({ latencyMs: 1 });
    const members = await network.startCluster(["a", "b", "c", "d"], { outstandingQueryLimit });
    for (const member of members) {
      const handle = (): Promise<void> =>
        new Promise((resolve) => network.clock.startTimer(resolve, 5));
      void followShards(member).query("take").answer(handle);
    }
    const shards = followShards(members[0]);
    const query = shards.query("take");
    await network.advance(3_000);

    if (fault === "pause") network.pause("c");
    else network.partition(silent);
    const calls: Promise<unknown>[] = [];
    let slowestMs = 0;
    for (let elapsedMs = 0; elapsedMs < 7_000; elapsedMs += 20) {
      if (fault === "pause" && elapsedMs === 2_500) network.resume("c");
      for (let count = 0; count < callsPerStep; count += 1) {
        const [key, startMs] = [`user:${calls.length}`, network.clock.nowMs()];
        const isUnaffected = elapsedMs < 2_000 && !silent.includes(shards.owner(key) ?? "");
        const noteEnd = (): void => {
          if (isUnaffected) slowestMs = Math.max(slowestMs, network.clock.nowMs() - startMs);
        };
        calls.push(query.ask(key).then(noteEnd, String));
      }
      await network.advance(20);
    }

    expect(new Set(await network.until(Promise.all(calls)))).toEqual(new Set([undefined]));
    expect(slowestMs).toBeLessThan(20);
  });

  it("waits for an owner, and rejects with no-owner on timeout", async () => {
    await using network = createTestNetwork();
    const router = await network.start({ name: NAMES[0] });
    const query = followShards(router, { service: "count" }).query<number, string>("who");

    await expect(network.until(query.ask("a", 0))).rejects.toMatchObject({ code: "no-owner" });
    const response = query.ask("a", 1);
    await startWorker(network, "web-2");

    expect(await network.until(response)).toBe("web-2");
  });

  it.runIf(isFullSuite())("loses no requests during restarts, a crash and a pause", async () => {
    await using network = createTestNetwork({ latencyMs: 2, lossRatio: 0.02 });
    const handled: number[] = [];
    const workers = await startWorkers(network, handled);
    const router = await network.start({ name: "router", join: "web-2" });
    const query = followShards(router, { service: "count" }).query<number, string>("who");
    const calls: Promise<string>[] = [];
    const callOften = (): void => {
      calls.push(query.ask(`user:${calls.length % 97}`, calls.length).catch(String));
      timer = network.clock.startTimer(callOften, 40);
    };
    let timer = network.clock.startTimer(callOften, 0);

    for (const { serf, stop } of workers) {
      await network.until(stop());
      await startWorker(network, serf.localMember.name, handled);
    }
    await network.advance(2_000);
    expect(new Set(handled).size).toBe(handled.length);
    network.crash("web-2");
    await network.advance(10_000);
    network.pause("web-3");
    await network.advance(12_000);
    network.resume("web-3");
    await network.advance(3_000);
    timer.cancel();

    const responses = await network.until(Promise.all(calls));
    expect(
      responses.filter((response) => !(NAMES as readonly string[]).includes(response)),
    ).toEqual([]);
  });

  it("requires a Serf member", async () => {
    const [swim] = await createSwimNetwork().startCluster(["web-1"]);

    expect(() => followShards(swim).query("who")).toThrow("a member of @x/serf");
    expect(() => new Shards("web-1").address("web-1")).toThrow("a member of @x/serf");
  });
});

it("returns the address of an owner's service", async () => {
  await using network = createTestNetwork();
  const [{ serf, shards }] = await startWorkers(network);
  const owner = shards.owner("user:42");

  expect(shards.address(owner)).toBe(`${serf.member(owner ?? "")?.endpoint.address}:8080`);
  expect([shards.address(undefined), shards.address("web-9"), shards.address(owner, "db")]).toEqual(
    [undefined, undefined, undefined],
  );
});

it.each([
  ["Serf", createTestNetwork],
  ["SWIM", createSwimNetwork as unknown as typeof createTestNetwork],
])("assigns no keys on a %s member until it is ready", async (_, createNetwork) => {
  await using network = createNetwork({ latencyMs: 100 });
  await network.start({ name: "web-1" });
  const member = await network.start({ name: "web-2", retryJoin: "web-1" });
  const shards = followShards(member);
  expect(shards.members).toEqual([]);

  await network.until(member.ready);

  expect(shards.members).toEqual(["web-1", "web-2"]);
});

it("retries while the new owner has not yet learned that the old owner failed", async () => {
  await using network = createTestNetwork({ latencyMs: 1 });
  const [first, second] = await startWorkers(network);
  const order = [NAMES[2], NAMES[1]].join();
  const keys = Array.from({ length: 200 }, (_, at) => `user:${at}`);
  const key = keys.find((each) => first.shards.owners(each, 2).join() === order) ?? "";
  const lagging = new Shards(NAMES[1], {
    serf: second?.serf,
    service: undefined,
    clock: network.clock,
    lagMs: 1_000,
  });
  lagging.update(NAMES);
  void lagging.query<null, string>("late").answer(() => NAMES[1]);

  network.crash(NAMES[2]);
  await network.until(() => first.serf.member(NAMES[2])?.status === "failed");
  const pending = first.shards.query<null, string>("late").ask(key, null);
  network.clock.startTimer(() => lagging.update(NAMES.filter((name) => name !== NAMES[2])), 4_000);

  expect(await network.until(pending)).toBe(NAMES[1]);
});
