import { readFileSync } from "node:fs";
import { runInThisContext } from "node:vm";
import { expect, it } from "vitest";
import { createTestNetwork } from "@x/serf/testing";
import { followShards } from "@x/shards";

const readme = readFileSync(new URL("../README.md", import.meta.url), "utf8");
const [, example = ""] = /### Scheduled jobs[^]*?```ts\n([^]*?)```/.exec(readme) ?? [];
const runExample = runInThisContext(
  `async ({ shards, store, writeReport, setTimeout, console }) => {${example.replace(/^import .*/, "")}}`,
);

it("the README's scheduled job reports a failure, and tries again until it succeeds", async () => {
  await using network = createTestNetwork();
  const serf = await network.start({ name: "blue" });
  const shards = followShards(serf);
  const failures = [new Error("first"), new Error("second")];
  const logged: unknown[] = [];
  const store = new Map<string, string>();

  const running = runExample({
    shards,
    store,
    async writeReport() {
      if (logged.length < failures.length) throw failures[logged.length];
    },
    setTimeout: (ms: number, _value: undefined, { signal }: { signal: AbortSignal }) =>
      new Promise<void>((resolve, reject) => {
        serf.clock.startTimer(resolve, ms);
        signal.addEventListener("abort", () => reject(signal.reason));
      }),
    console: { error: (error: unknown) => logged.push(error) },
  });
  await network.until(() => store.has("last-report"));
  shards.close();

  await expect(running).resolves.toBeUndefined();
  expect(logged).toEqual(failures);
});
