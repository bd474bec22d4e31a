import { describe, expect, it, vi } from "vitest";
import { endDrain, serviceTags, startDrain } from "@x/serf/services";
import { createTestNetwork } from "@x/serf/testing";
import { followShards, type Shards } from "@x/shards";
import { payloadText } from "@x/swim";
import { createTestNetwork as createSwimNetwork } from "@x/swim/testing";

const NAMES = ["ip-10-0-1-185.eu-west-1.compute.internal", "web-2", "web-3"] as const;
const [FIRST] = NAMES;

/**
 * Returns an array that gains one entry on each ownership change: the members that may then own
 * keys.
 */
function record(shards: Shards): (readonly string[])[] {
  const seen: (readonly string[])[] = [];
  void (async () => {
    for await (const { after } of shards.changes()) seen.push(after.members);
  })();
  return seen;
}

describe("followShards with Serf", () => {
  it("reassigns keys when a member crashes or leaves, and releases all keys on close", async () => {
    await using network = createTestNetwork();
    const [first, second] = await network.startCluster(NAMES);
    const seen = record(followShards(first));
    const leaving = followShards(second);

    network.crash("web-3");
    await network.advance(30_000);
    await network.until(second.leave());
    await network.advance(2_000);
    await first.close();
    await network.advance(0);

    expect(seen).toEqual([[FIRST, "web-2"], [FIRST], []]);
    expect(leaving.members).not.toContain("web-2");
  });

  it("assigns no keys below minMembers, and debounces a burst of joins into one change", async () => {
    await using network = createTestNetwork();
    const tags = { role: "worker" };
    const shards = followShards(await network.start({ name: FIRST, tags }), {
      tags,
      minMembers: 2,
    });
    const seen = record(shards);
    await network.start({ name: "router", join: FIRST });
    await network.advance(5_000);
    const ownerAlone = shards.owner("user:42");

    for (const name of ["web-2", "web-3"]) {
      await network.start({ name, tags, join: FIRST });
      await network.advance(100);
    }
    await network.advance(5_000);

    expect([ownerAlone, seen]).toEqual([undefined, [NAMES]]);
  });

  it("caps the debounce delay under continuous churn", async () => {
    await using network = createTestNetwork();
    const shards = followShards(await network.start({ name: FIRST }));

    for (let index = 0; index < 8; index += 1) {
      await network.start({ name: `web-${index}`, join: FIRST });
      await network.advance(200);
    }

    expect(shards.members.length).toBeGreaterThan(1);
  });

  const critical = (name: string) => ({
    set: serviceTags([{ name, port: 80, check: "critical" }]),
  });
  it.each([
    ["drained", startDrain(), false, false],
    ["drained of the service", startDrain({ service: "web" }), false, false],
    ["critical", critical("web"), false, false],
    ["critical in another service", critical("metrics"), false, true],
    ["without the service", { deleted: ["service.web"] }, true, false],
  ])(
    "determines the eligibility of a member that is %s",
    async (_, change, ownsAny, ownsOfService) => {
      await using network = createTestNetwork();
      const tags = serviceTags([{ name: "web", port: 80, check: "warning" }]);
      const [first, second] = await network.startCluster([FIRST, "web-2"], { tags });
      const views = [
        followShards(first, { minMembers: 2 }),
        followShards(first, { service: "Web" }),
      ];

      await network.until(second.updateTags(change));
      await network.advance(2_000);

      expect(views.map(({ members }) => members.includes("web-2"))).toEqual([
        ownsAny,
        ownsOfService,
      ]);
      expect(views.map(({ members }) => members.includes(FIRST))).toEqual([true, true]);
    },
  );

  it("restores a member's keys when its drain ends", async () => {
    await using network = createTestNetwork();
    const [serf] = await network.startCluster([FIRST], { tags: startDrain().set });
    const shards = followShards(serf);
    const wasMine = shards.isMine("user:42");

    await serf.updateTags(endDrain());
    await network.advance(2_000);

    expect([wasMine, shards.isMine("user:42")]).toEqual([false, true]);
  });
});

it("leaves no timer behind if `where` throws", async () => {
  await using network = createTestNetwork();
  const serf = await network.start({ name: FIRST });
  const catchUp = vi.fn<() => number>(() => Infinity);
  const where = (): never => {
    throw new Error("no such tag");
  };

  expect(() => followShards(Object.assign(serf, { catchUp }), { where })).toThrow("no such tag");
  catchUp.mockClear();
  await network.advance(5_000);

  expect(catchUp).not.toHaveBeenCalled();
});

describe("whileOwner", () => {
  const KEYS = Array.from({ length: 20 }, (_, index) => `job:${index}`);

  /** Runs a task for every key, and lists the key in `running` for as long as its task runs. */
  function work(shards: Shards, running: string[], onStart?: () => void): void {
    for (const key of KEYS) {
      void shards.whileOwner(key, (signal) => {
        running.push(key);
        onStart?.();
        signal.addEventListener("abort", () => running.splice(running.indexOf(key), 1));
      });
    }
  }

  it("never runs a job twice during a burst of joins", async () => {
    await using network = createTestNetwork({ latencyMs: 5 });
    const running: string[] = [];
    let overlapCount = 0;
    const count = () => (overlapCount += running.length - new Set(running).size);
    work(followShards(await network.start({ name: FIRST })), running);

    for (let index = 0; index < 8; index += 1) {
      work(
        followShards(await network.start({ name: `web-${index}`, retryJoin: FIRST })),
        running,
        count,
      );
      await network.advance(200);
    }
    await network.advance(5_000);

    expect([overlapCount, running.length]).toEqual([0, KEYS.length]);
  });

  it("stops waiting as soon as the previous owner is gone", async () => {
    await using network = createTestNetwork();
    const [first, second] = await network.startCluster([FIRST, "web-2"]);
    const [shards, running] = [followShards(second), [] as string[]];
    work(shards, running);
    await network.advance(0);
    expect([running, KEYS.some((key) => shards.isMine(key))]).toEqual([[], true]);

    void first.updateTags(startDrain());
    await network.until(() => shards.members.length === 1);
    await network.advance(0);

    expect(running).toHaveLength(KEYS.length);
  });

  it.each([50, 240, 260, 5_000])(
    "aborts its tasks before it releases their keys, and restarts them after a %i ms drain",
    async (drainMs) => {
      await using network = createTestNetwork({ latencyMs: 5 });
      const [first, second] = await network.startCluster([FIRST, "web-2"]);
      const [shards, mine, theirs] = [followShards(first), [] as string[], [] as string[]];
      let overlapCount = 0;
      const count = () => (overlapCount += mine.filter((key) => theirs.includes(key)).length);
      work(shards, mine, count);
      // This peer reacts sooner, as if its debounce period were about to reach its limit.
      work(followShards(second, { settleMs: 20 }), theirs, count);
      await network.advance(5_000);
      const owned = new Set(mine);

      void first.updateTags(startDrain());
      await network.advance(1);
      expect([mine, new Set(KEYS.filter((key) => shards.isMine(key)))]).toEqual([[], owned]);
      await network.advance(drainMs);
      void first.updateTags(endDrain());
      await network.advance(5_000);

      expect([overlapCount, new Set(mine), owned.size > 0]).toEqual([0, owned, true]);
    },
  );

  it.each([
    ["Serf", createTestNetwork],
    ["SWIM", createSwimNetwork],
  ])("aborts its tasks as soon as a %s member starts to leave", async (_, createNetwork) => {
    await using network = createNetwork({ latencyMs: 5 });
    const [first] = await network.startCluster([FIRST, "web-2"]);
    const running: string[] = [];
    work(followShards<{ name: string }>(first), running);
    await network.advance(5_000);
    expect(running).not.toEqual([]);

    const left = first.leave();
    await network.advance(1);

    expect(running).toEqual([]);
    await network.until<unknown>(left);
  });
});

describe("followShards in plain JavaScript", () => {
  it("selects members by tags in a Map", async () => {
    await using network = createTestNetwork();
    const tags = new Map([["role", "worker"]]);
    const serf = await network.start({ name: "web" });
    await network.start({ name: "worker", join: "web", tags });

    expect(followShards(serf, { tags } as never).members).toEqual(["worker"]);
  });

  it.each([
    ["an async where", { where: async () => false }, "synchronous function, got an async function"],
    ["a where that returns a promise", { where: () => Promise.resolve(false) }, "a promise"],
    ["a promise of tags", { tags: Promise.resolve({}) }, "did you forget await?"],
    ["a promise of options", Promise.resolve({}), "did you forget await?"],
  ])("rejects %s", async (_, options, text) => {
    await using network = createTestNetwork();
    const serf = await network.start({ name: "web" });

    expect(() => followShards(serf, options as never)).toThrow(TypeError);
    expect(() => followShards(serf, options as never)).toThrow(text);
  });

  it.each([
    [{ quorum: 3 }, /ignores quorum.*minMembers/],
    [{ tags: { shard: 3 } }, /tags\["shard"\].*must be a string, got 3/],
  ])("warns about %j", async (options, text) => {
    await using network = createTestNetwork();
    const serf = await network.start({ name: "web" });
    using warned = vi.spyOn(process, "emitWarning").mockReturnValue();

    followShards(serf, options as never);

    expect(warned.mock.calls).toMatchObject([[expect.stringMatching(text), {}]]);
  });
});

describe("followShards with SWIM", () => {
  it("does not reassign the keys of a suspect member", async () => {
    await using network = createSwimNetwork();
    const [first] = await network.startCluster(NAMES);
    const seen = record(followShards(first, { settleMs: 0 }));

    network.partition(["web-3"]);
    await network.until(() => first.member("web-3")?.state === "suspect");
    await network.advance(500);
    const countWhileSuspect = seen.length;
    await network.advance(60_000);

    expect([countWhileSuspect, seen]).toEqual([0, [[FIRST, "web-2"]]]);
  });

  it("selects members by metadata, and rejects tags and invalid arguments", async () => {
    await using network = createSwimNetwork();
    const [first, second] = await network.startCluster(NAMES);
    const shards = followShards(first, { where: ({ meta }) => payloadText(meta) === "worker" });

    await network.until(second.updateMeta("worker"));
    await network.advance(2_000);

    expect(shards.members).toEqual(["web-2"]);
    expect(() => followShards(first, { tags: { role: "worker" } })).toThrow("have no tags");
    expect(() => followShards(first, { minMembers: -1 })).toThrow(
      "minMembers must be >= 0, got -1",
    );
    expect(() => followShards({ serf: first } as never)).toThrow("node.serf");
  });
});
