import { describe, expect, it, vi } from "vitest";
import { loadConfig } from "../../src/config/loading/load-config.ts";
import { HANDLER_QUEUE_LIMIT } from "../../src/handler/script-queue.ts";
import { Agent } from "../../src/index.ts";
import { member } from "../support/members.ts";
import { useVirtualTime, virtualScripts } from "../support/virtual-scripts.ts";

useVirtualTime();

const SPLIT = ["member-join=add", "member-failed=remove"];

it.each([
  ["members", ["add1", "deploy3"], "add1 deploy3 reload1 remove2 reload2"],
  ["strict", ["add1"], "add1 reload1 remove2 reload2 deploy3"],
  [
    "independent",
    ["add1", "deploy3", "reload1", "remove2"],
    "add1 reload1 remove2 deploy3 reload2",
  ],
] as const)("%s starts %j at once", async (order, atOnce, all) => {
  const specs = [...SPLIT, "member-join,member-failed=reload", "user=deploy"];
  const { send, running, started, end } = virtualScripts(order, specs);

  send("member-join", 1);
  send("member-failed", 2);
  send("user", 3);

  expect(running()).toEqual(atOnce);
  for (const name of started) await end(name);
  expect(started.join(" ")).toBe(all);
});

describe("under members, a script", () => {
  it("stops taking turns after 30 s in total, with one warning, until its queue is empty", async () => {
    const { send, running, end, warnings } = virtualScripts("members", SPLIT);
    for (const id of [1, 2, 3]) send("member-join", id);
    send("member-failed", 4);
    vi.advanceTimersByTime(20_000);
    await end("add1");

    vi.advanceTimersByTime(9_999);
    expect(running()).toEqual(["add2"]);
    vi.advanceTimersByTime(1);
    expect(running()).toEqual(["add2", "remove4"]);
    for (const name of ["add2", "add3"]) await end(name);
    send("member-join", 5);

    expect(running()).toEqual(["remove4"]);
    expect(warnings).toEqual([expect.stringMatching(/^Script 'add' .* 30s.*handler_order/)]);
  });

  it("causes no warning if it is slow, but delays no other script", () => {
    const { send, warnings } = virtualScripts("members", SPLIT);

    send("member-join", 1);
    vi.advanceTimersByTime(60_000);
    send("member-join", 2);

    expect(warnings).toEqual([]);
  });

  it.each([
    ["events", 1, HANDLER_QUEUE_LIMIT / 2],
    ["bytes", 1_000, 84],
  ])("stops waiting when its queue is half full of %s", (_unit, length, count) => {
    const { runner, send, running, warnings } = virtualScripts("members", SPLIT);
    const members = Array.from({ length }, () => member({ name: "2-".padEnd(41, "x") }));
    send("member-join", 1);

    for (let sent = 1; sent < count; sent += 1) runner.handle({ kind: "member-failed", members });
    expect(running()).toEqual(["add1"]);
    runner.handle({ kind: "member-failed", members });

    expect(running()).toEqual(["add1", "remove2"]);
    expect(warnings).toEqual([
      expect.stringMatching(/^Script 'remove' .*half-full.*handler_order/),
    ]);
  });

  it("stops waiting, without a warning, when it gets a query", () => {
    const { send, running, warnings } = virtualScripts("members", [...SPLIT, "audit"]);

    send("member-join", 1);
    send("query", 2);

    expect([running(), warnings]).toEqual([["add1", "audit1"], []]);
  });

  it.each([0, 5_000])("gets a brief turn, and no more, in a stop after %i ms", async (waitedMs) => {
    const { runner, send, running } = virtualScripts("members", SPLIT);
    send("member-join", 1);
    send("member-failed", 2);
    vi.advanceTimersByTime(waitedMs);

    const stoppedMs = runner.finish(waitedMs + 10_000, "queued").then(() => performance.now());
    await vi.advanceTimersByTimeAsync(10_000);

    expect(running()).toEqual(["add1", "remove2"]);
    expect(await stoppedMs).toBe(Math.max(waitedMs, 1_000) + 1_000);
  });

  it("does not start once the runner has closed", async () => {
    const { runner, send, started, end } = virtualScripts("members", SPLIT);
    send("member-join", 1);
    send("member-failed", 2);
    vi.advanceTimersByTime(1_000);

    runner.close();

    expect(vi.getTimerCount()).toBe(0);
    await end("add1");
    expect(started).toEqual(["add1"]);
  });
});

it("rejects an unknown order, and lists the valid ones", async () => {
  expect(() => loadConfig(["-handler-order=serial"], () => "host")).toThrow(
    /serial.*\[members strict independent\].*-handler-order/,
  );
  // @ts-expect-error -- Plain JavaScript can pass any string.
  await expect(Agent.start({ config: { handlerOrder: "serial" } })).rejects.toThrow(
    /handlerOrder must be one of members, strict, independent, got .serial/,
  );
});
