import { describe, expect, it } from "vitest";
import type { SerfEvent } from "@x/serf";
import { type RunningSerf, startSerf } from "@x/serf/node";
import { createTestNetwork } from "@x/serf/testing";

function alive({ members }: RunningSerf): string {
  return members
    .flatMap(({ name, status }) => (status === "alive" ? [name] : []))
    .sort()
    .join();
}

function userEvents(): { names: string[]; onEvent: (event: SerfEvent) => void } {
  const names: string[] = [];
  return { names, onEvent: (event) => void (event.kind === "user" && names.push(event.name)) };
}

describe("retryJoin of startSerf", () => {
  it("forms one cluster from a shared seed list after starting during a partition", async () => {
    await using network = createTestNetwork();
    const retryJoin = ["a", "b"];
    const a = await network.start({ name: "a", retryJoin });
    network.partition(["a"]);
    const b = await network.start({ name: "b", retryJoin });
    await network.advance(20_000);
    expect([alive(a), alive(b)]).toEqual(["a", "b"]);

    network.heal();

    await network.until(() => alive(a) === "a,b" && alive(b) === "a,b", { withinMs: 16_000 });
  });

  it("joins replacement seeds without receiving their old events", async () => {
    await using network = createTestNetwork();
    let seeds = ["old"];
    const { names, onEvent } = userEvents();
    await network.start({ name: "old" });
    const member = await network.start({
      name: "web",
      retryJoin: () => Promise.resolve(seeds),
      onEvent,
    });
    await network.until(() => alive(member) === "old,web");
    network.crash("old");
    await network.until(() => alive(member) === "web");

    const fresh = await network.start({ name: "new" });
    fresh.userEvent("before");
    await network.advance(10_000);
    seeds = ["new"];
    await network.until(() => alive(member) === "new,web", { withinMs: 6_000 });
    await network.advance(60_000);

    expect(names).toEqual([]);
  });

  it("merges two clusters without losing events from the cluster whose clock is behind", async () => {
    await using network = createTestNetwork();
    let seeds = ["a1"];
    const { names, onEvent } = userEvents();
    const [b1] = await network.startCluster(["b1", "b2"]);
    const a1 = await network.start({ name: "a1" });
    const a2 = await network.start({ name: "a2", retryJoin: () => seeds, onEvent });
    for (let count = 0; count < 20; count += 1) b1.userEvent("before");
    await network.advance(10_000);

    seeds = ["a1", "b1"];
    await network.until(() => alive(a2) === "a1,a2,b1,b2", { withinMs: 6_000 });
    a1.userEvent("meanwhile");
    await network.advance(60_000);

    expect(names).toEqual(["meanwhile"]);
    expect(alive(b1)).toBe("a1,a2,b1,b2");
  });

  it("delivers the events that a member missed during a partition", async () => {
    await using network = createTestNetwork();
    const { names, onEvent } = userEvents();
    const [a] = await network.startCluster(["a", "b"], { reconnectIntervalMs: 0 });
    const c = await network.start({
      name: "c",
      retryJoin: "a",
      onEvent,
      reconnectIntervalMs: 0,
    });
    await network.advance(2_000);
    network.partition(["c"]);
    await network.advance(120_000);
    a.userEvent("missed");
    await network.start({ name: "d", join: "a" });
    await network.advance(10_000);

    network.heal();

    await network.until(() => alive(c) === "a,b,c,d");
    await network.until(() => names.length > 0, { withinMs: 2_000 });
    expect(names).toEqual(["missed"]);
  });

  it.each([
    ["another seed", ["seed", "kept"]],
    ["the member itself", ["seed", "web"]],
  ])("does not contact a seed that has left while %s is listed and alive", async (_, retryJoin) => {
    await using network = createTestNetwork();
    const [seed] = await network.startCluster(["seed", "kept"]);
    const member = await network.start({ name: "web", retryJoin });
    await network.until(() => alive(seed) === "kept,seed,web");
    await network.until(seed.leave());
    await seed.close();

    const again = await network.start({ name: "seed" });
    await network.advance(300_000);

    expect([alive(again), alive(member)]).toEqual(["seed", "kept,web"]);
  });

  it.each([[["s1"]], [["s1", "s2"]]])(
    "finds %j after all seeds have left and restarted",
    async (retryJoin) => {
      await using network = createTestNetwork();
      const seeds = await network.startCluster(retryJoin, { retryJoin });
      const [web] = await network.startCluster(["w1", "w2"], { retryJoin });
      await network.until(Promise.all(seeds.map((seed) => seed.leave().then(() => seed.close()))));
      await network.advance(20_000);
      expect(alive(web)).toBe("w1,w2");

      await network.startCluster(retryJoin, { retryJoin });

      await network.until(() => alive(web) === `${retryJoin.join()},w1,w2`, { withinMs: 8_000 });
    },
  );

  it("reads the seed list about twice per interval in the whole cluster, whatever its size", async () => {
    await using network = createTestNetwork();
    let readCount = 0;
    const retryJoin = (): string[] => {
      readCount += 1;
      return ["m0"];
    };
    const names = Array.from({ length: 20 }, (_, index) => `m${index}`);
    await network.startCluster(names, { retryJoin, retryJoinIntervalMs: 200 });
    readCount = 0;

    await network.advance(50 * 200);

    expect(readCount).toBeGreaterThan(50);
    expect(readCount).toBeLessThan(150);
  });

  it.each([
    "",
    "10.0.0.1:port",
    "10.0.0.1:99999",
    "10.0.0.1:7946:1",
    "10.0.0.1,10.0.0.2",
    "10.0.0.1\r",
    "[fd00::1:7946",
    "http://10.0.0.1:7946",
    "file:/etc/serf/seeds",
  ])("rejects the entry %j at startup, and quotes it in the error", async (entry) => {
    await expect(startSerf({ retryJoin: ["10.0.0.1", entry] })).rejects.toThrow(
      `retryJoin has an invalid address ${JSON.stringify(entry)}`,
    );
  });

  it("accepts IPv6, scoped and named addresses", async () => {
    await using network = createTestNetwork();
    const retryJoin = ["fd00::1", "[fe80::1%eth0]:7946", "web 1/ip-10-0-1-185.eu-west-1.internal"];

    expect((await network.start({ name: "a", retryJoin })).state).toBe("alive");
  });

  it("rejects an interval of 0 and an array of numbers", async () => {
    await expect(startSerf({ retryJoinIntervalMs: 0 })).rejects.toThrow(
      "retryJoinIntervalMs must be a number >= 1, got 0",
    );
    await expect(startSerf({ retryJoin: [7946] as never })).rejects.toThrow(
      "retryJoin must be a string, an array of strings, or a function, got [7946]",
    );
  });
});
