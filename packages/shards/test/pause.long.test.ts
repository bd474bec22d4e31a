/**
 * Tests pause handling with real child processes that are stopped or blocked. These tests need a
 * build, because the child processes run the built packages.
 */
import { fork } from "node:child_process";
import { describe, it, type TestContext } from "vitest";
import { startSerf } from "@x/serf/node";
import { followShards, Ownership } from "@x/shards";

const NAMES = ["ip-10-0-1-185.eu-west-1.compute.internal", "web-2"] as const;
const KEYS = Array.from({ length: 50 }, (_, index) => `job:${index}`);
const key = KEYS.find((each) => new Ownership(NAMES).owner(each) === NAMES[0]) ?? "";
const SHARED = {
  encryptKey: "5K9OtfP7efFrNKe5WCQvXvnaXJ5cWP0SvXiwe0kkjM4=",
  profile: "local",
} as const;
const SOON = { timeout: 60_000 };

async function startPair(context: TestContext, address: string, host: string, isInThread: boolean) {
  const bind = `${address}:0`;
  const other = await startSerf({ ...SHARED, name: NAMES[1], bind });
  const join = `${host}:${other.localMember.endpoint.port}`;
  const options = JSON.stringify({ ...SHARED, name: NAMES[0], bind, join, key, isInThread });
  const child = fork(new URL("support/pausing-member.mjs", import.meta.url), [options], {
    execArgv: [],
  });
  context.onTestFinished(() => {
    child.kill("SIGKILL");
    return other.close();
  });
  const messages: unknown[] = [];
  child.on("message", (text) => messages.push(text));
  const shards = followShards(other);
  await context.expect.poll(() => [messages, shards.isMine(key)], SOON).toEqual([["runs"], false]);
  return { child, messages, shards };
}

describe.concurrent("a process", () => {
  it.skipIf(process.platform === "win32").for([
    ["[::1]", "[::1]", false],
    ["127.0.0.1", "localhost", true],
  ] as const)(
    "does not own a reassigned key right after SIGCONT (bind: %s, join: %s, worker thread: %s)",
    async ([address, host, isInThread], context) => {
      const { child, messages, shards } = await startPair(context, address, host, isInThread);
      child.send(0);
      await context.expect.poll(() => shards.isMine(key), SOON).toBe(true);

      child.kill("SIGCONT");

      await context.expect.poll(() => messages, SOON).toEqual(["runs", "isMine: false", "runs"]);
      await context.expect.poll(() => shards.isMine(key), SOON).toBe(false);
    },
  );

  it.for([
    [false, ["runs", "isMine: false", "runs"]],
    [true, ["runs", "isMine: true"]],
  ] as const)(
    "keeps its key after blocking only if its member runs in a worker (worker thread: %s)",
    async ([isInThread, expected], context) => {
      const { child, messages } = await startPair(context, "127.0.0.1", "127.0.0.1", isInThread);

      child.send(2_500);

      await context.expect.poll(() => messages, SOON).toEqual(expected);
    },
  );
});
