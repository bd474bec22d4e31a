import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, until } from "@x/test-support";
import { afterAll, afterEach, describe, expect, it } from "vitest";
import { type RunningAgent, RunningAgents } from "../support/running-agents.ts";

const HOUR_MS = 3_600_000;

const agents = new RunningAgents();
const directory = mkdtempSync(join(tmpdir(), "join-retries-"));
afterEach(() => agents.close());
afterAll(() => rmSync(directory, { recursive: true }));

/**
 * Atomically writes the seeds' addresses to a file.
 *
 * @returns the `retry_join` entry that refers to the file.
 */
function seedFile(name: string, ...seeds: readonly RunningAgent[]): string {
  writeFileSync(join(directory, "next"), seeds.map(({ address }) => address).join("\n"));
  renameSync(join(directory, "next"), join(directory, name));
  return `file:${join(directory, name)}`;
}

function count({ log }: RunningAgent, text: string): number {
  return log().split(text).length - 1;
}

describe("retry_join", () => {
  it("keeps retrying after reaching only itself, without counting a failed attempt", async () => {
    const [port, later] = [await freePort(), await freePort()];
    const retryJoin = [`127.0.0.1:${port}`, `127.0.0.1:${later}`];
    const first = await agents.start("first", { retryJoin, retryMaxAttempts: 1 }, port);
    await until("three attempts", () => count(first, "reached only this agent itself") >= 3);

    await agents.start("second", {}, later);

    await until("the join", () => first.alive().length === 2);
    expect(first.isExhausted()).toBe(false);
  });

  it.runIf(process.platform !== "win32")(
    "joins the other seeds while an exec: command hangs",
    async () => {
      const seed = await agents.start("seed");
      const retryJoin = ["exec:sleep 300", seedFile("beside", seed)];
      const late = await agents.start("late", { retryJoin, retryIntervalMs: HOUR_MS });

      await until("the join", () => late.alive().length === 2);

      expect(late.log()).toContain("Still looking up members to join: exec:sleep 300");
      expect(late.log()).not.toContain("timed out after 30 s");
    },
  );

  it("reports that all attempts have failed, unless another member is known", async () => {
    const seed = await agents.start("seed");
    const failing = { retryJoin: [`127.0.0.1:${await freePort()}`], retryMaxAttempts: 1 };
    const alone = await agents.start("alone", failing);
    const found = await agents.start("found", { ...failing, startJoin: [seed.address] });

    await until("both", () => alone.isExhausted() && found.log().includes("maximum retry"));

    expect(found.isExhausted()).toBe(false);
    expect(found.log()).toContain("attempts made; continuing, because other members are known");
  });

  it("finds a seed that was added later, unless retry_join_once is set", async () => {
    const [old, added, other] = await Promise.all([
      agents.start("old"),
      agents.start("added"),
      agents.start("other"),
    ]);
    const looking = await agents.start("looking", { retryJoin: [seedFile("looking", old)] });
    const once = await agents.start("once", {
      retryJoin: [seedFile("once", old)],
      retryJoinOnce: true,
    });
    await until("the joins", () =>
      [looking, once].every((each) => count(each, "Join completed") > 0),
    );

    seedFile("once", other);
    seedFile("looking", added);

    await until("the new seed", () => once.alive().includes("added"));
    await until("the log", () => looking.log().includes(`${added.address} responded`));
    expect(other.alive()).toEqual(["other"]);
    expect(looking.agent.readiness.joinAddresses).toMatchObject([
      { address: added.address, kind: "joined" },
    ]);
  });

  it("tries a reloaded seed list immediately, and only the new seeds if already joined", async () => {
    const [right, added] = await Promise.all([agents.start("right"), agents.start("added")]);
    const retryJoin = [`127.0.0.1:${await freePort()}`];
    const member = await agents.start("member", { retryJoin, retryIntervalMs: HOUR_MS });
    await until("the first attempt", () => count(member, "Join failed") > 0);

    await member.agent.reload({ ...member.agent.config, retryJoin: [right.address] });
    await until("the join", () => count(member, "Join completed") === 1);
    await member.agent.reload(member.agent.config);
    await member.agent.reload({
      ...member.agent.config,
      retryJoin: [right.address, added.address],
    });
    await until("the next join", () => count(member, "Join completed") === 2);

    const tried = [...member.log().matchAll(/joining: \[(.*)\]/g)].map(([, list]) => list);
    expect(tried).toEqual([...retryJoin, right.address, added.address]);
  });

  it("keeps polling the other seeds if a reload adds one that never responds", async () => {
    const [old, rebuilt] = await Promise.all([agents.start("old"), agents.start("rebuilt")]);
    const seeds = seedFile("rebuilt", old);
    const member = await agents.start("member", { retryJoin: [seeds], retryIntervalMs: 10 });
    await until("the join", () => count(member, "Join completed") === 1);
    const retryJoin = [seeds, `127.0.0.1:${await freePort()}`];
    await member.agent.reload({ ...member.agent.config, retryJoin });

    seedFile("rebuilt", rebuilt);

    await until("the rebuilt seed", () => member.alive().includes("rebuilt"));
    expect(count(member, "Join completed")).toBe(1);
  });

  it("honours a one-month interval instead of overflowing the timer", async () => {
    const retryJoin = [`127.0.0.1:${await freePort()}`];
    const member = await agents.start("member", { retryJoin, retryIntervalMs: 30 * 24 * HOUR_MS });
    await until("the first attempt", () => count(member, "Join failed") > 0);

    // A month exceeds the maximum delay of `setTimeout`. An overflowed timer would fire almost
    // immediately, causing a second attempt during this loop.
    for (let turn = 0; turn < 200; turn++) await new Promise(setImmediate);

    expect(count(member, "Joining cluster")).toBe(1);
  });
});
