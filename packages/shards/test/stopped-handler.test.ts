import { expect, it } from "vitest";
import { createTestNetwork } from "@x/serf/testing";
import { defineQuery } from "@x/serf/typed";
import { followShards, type Shards } from "@x/shards";

const keysOf = (shards: Shards, owner: string): string[] =>
  Array.from({ length: 100 }, (_, index) => `key-${index}`).filter(
    (key) => shards.owner(key) === owner,
  );

async function startPair() {
  const network = createTestNetwork({ latencyMs: 1 });
  const [caller, owner] = await network.startCluster(["caller", "owner"]);
  await network.advance(5_000);
  const shards = followShards(caller);
  const query = shards.query<null, string>("work");
  void query.answer(() => "next owner");
  const [key = "", otherKey = ""] = keysOf(shards, "owner");
  return { network, owner, query, key, otherKey, [Symbol.asyncDispose]: () => network.close() };
}

it("the handler of new shards replaces that of closed ones", async () => {
  await using pair = await startPair();
  const { network, owner } = pair;
  const closed = followShards(owner);
  void closed.query("work").answer(() => "old");
  closed.close();
  let runCount = 0;

  void followShards(owner)
    .query("work")
    .answer(async () => {
      runCount += 1;
      await new Promise<void>((resolve) => owner.clock.startTimer(resolve, 5));
      return "new";
    });

  expect([await network.until(pair.query.ask(pair.key, null)), runCount]).toEqual(["new", 1]);
});

it("the handler of open shards takes over from that of newer, closed ones", async () => {
  await using pair = await startPair();
  void followShards(pair.owner)
    .query("work")
    .answer(() => "old");
  const closed = followShards(pair.owner);
  let hasEnded = false;
  const answering = closed
    .query("work")
    .answer(() => "new")
    .then(() => (hasEnded = true));

  closed.close();

  expect(await pair.network.until(pair.query.ask(pair.key, null))).toBe("old");
  expect(hasEnded).toBe(false);
  await pair.owner.close();
  await answering;
});

it.each(["the same", "other"])(
  "a request between handlers waits for one of %s shards",
  async (which) => {
    await using pair = await startPair();
    const work = followShards(pair.owner).query("work");
    await work.answer(() => "old", { signal: AbortSignal.abort() });
    const answer = pair.query.ask(pair.key, null);
    await pair.network.advance(50);

    const next = which === "other" ? followShards(pair.owner).query("work") : work;
    void next.answer(() => "new");

    expect(await pair.network.until(answer)).toBe("new");
  },
);

it("a stopped handler's stand-in releases the query name after a minute", async () => {
  await using pair = await startPair();
  const { network, owner } = pair;
  const plain = defineQuery("work");
  void plain.answer(owner, () => "plain");
  const shards = followShards(owner);
  await shards.query("work").answer(() => "old", { signal: AbortSignal.abort() });
  const request = [keysOf(shards, "caller")[0], null];
  const ask = () => network.until(plain.askMember(owner, "owner", request));

  await network.advance(50_000);
  expect(await ask()).toEqual({ owner: "caller" });
  await network.advance(10_000);
  expect(await ask()).toBe("plain");
});

it("an older handler takes over from a stopped one", async () => {
  await using pair = await startPair();
  const work = followShards(pair.owner).query("work");
  const stop = new AbortController();
  void work.answer(() => "old");
  const answering = work.answer(() => "new", { signal: stop.signal });

  stop.abort();
  await answering;

  expect(await pair.network.until(pair.query.ask(pair.key, null))).toBe("old");
});

it.each([
  { when: "after the handler was stopped", stopsHandler: true, leaveAfterMs: 1_200 },
  { when: "as the owner starts to leave", stopsHandler: false, leaveAfterMs: 0 },
])("a request that arrives $when goes to the next owner in time", async (situation) => {
  await using pair = await startPair();
  const { network, owner, query } = pair;
  const stop = new AbortController();
  const hang = (): Promise<string> => new Promise(() => {});
  void followShards(owner).query("work").answer(hang, { signal: stop.signal });
  const hung = query.ask(pair.otherKey, null);
  await network.advance(100);
  if (situation.stopsHandler) stop.abort();

  const answer = query.ask(pair.key, null, { timeoutMs: 2_000 });
  await network.advance(situation.leaveAfterMs);
  void owner.leave();

  expect(await network.until(answer)).toBe("next owner");
  expect(owner.state).toBe("leaving");
  expect(await network.until(hung)).toBe("next owner");
});
