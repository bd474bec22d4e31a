import { setImmediate } from "node:timers/promises";
import { describe, expect, it, vi } from "vitest";
import type { HandlerOrder } from "../../src/handler/handler-order.ts";
import { syncFile } from "../../src/handler/snapshot-sync-gate.ts";
import { userEvent } from "../support/members.ts";
import { useVirtualTime, virtualScripts } from "../support/virtual-scripts.ts";

useVirtualTime();

/** Scripts beside a snapshot whose syncs hang until the test ends them. */
function withSnapshot(specs: readonly string[], order: HandlerOrder = "members") {
  const syncs: ((error?: Error) => void)[] = [];
  const sync = (): Promise<void> =>
    new Promise((resolve, reject) => syncs.push((error) => (error ? reject(error) : resolve())));
  const endSync = async (error?: Error): Promise<void> => {
    syncs.shift()?.(error);
    await setImmediate();
  };
  return { ...virtualScripts(order, specs, sync), syncs, endSync };
}

describe("a user event", () => {
  it("starts its script only after a sync that began after its arrival", async () => {
    const { end, endSync, send, started, syncs } = withSnapshot(["user=a"]);
    for (const id of [1, 2, 3]) send("user", id);
    expect(started).toEqual([]);

    await endSync();
    await end("a1");
    expect(started).toEqual(["a1"]);

    await endSync();
    await end("a2");
    expect([started, syncs.length]).toEqual([["a1", "a2", "a3"], 0]);
  });

  it("causes no sync if no script handles it, and neither do other events", () => {
    const { send, started, syncs } = withSnapshot(["user:other=a", "query=b", "member-join=c"]);

    send("user", 1);
    send("query", 2);
    send("member-join", 3);

    expect([started, syncs.length]).toEqual([["b2", "c3"], 0]);
  });

  it("runs with a warning if the sync hangs", async () => {
    const { send, started, warnings } = withSnapshot(["user=a"]);
    send("user", 1);

    await vi.advanceTimersByTimeAsync(5_000);

    expect([started, warnings]).toEqual([["a1"], [expect.stringContaining("disk is too slow")]]);
  });

  it("runs if the sync fails, with one warning for a series of failures", async () => {
    const { end, endSync, send, started, warnings } = withSnapshot(["user=a"]);

    for (const id of [1, 2]) {
      send("user", id);
      await endSync(new Error("I/O error"));
      await end(`a${id}`);
    }

    expect([started, warnings]).toEqual([["a1", "a2"], [expect.stringContaining("I/O error")]]);
  });

  it.each(["finish", "finishLeave"] as const)(
    "still runs if %s precedes the sync",
    async (stop) => {
      const { end, runner, send, started } = withSnapshot(["user=a"]);
      send("user", 1);

      const finished = runner[stop](performance.now() + 10_000, "running");
      await end("a1");
      await finished;

      expect(started).toEqual(["a1"]);
    },
  );
});

describe("a query that arrives during a sync", () => {
  it("starts another script at once", () => {
    const { send, started } = withSnapshot(["user=a", "query=b"]);

    send("user", 1);
    send("query", 2);

    expect(started).toEqual(["b2"]);
  });

  it("starts at once a script whose own events waited only for an earlier sync", async () => {
    const { end, endSync, runner, send, started } = withSnapshot(["user=a", "user:other,query=b"]);
    runner.handle(userEvent("other", "1"));
    await endSync();
    await Promise.all([end("a1"), end("b1")]);

    send("user", 2);
    send("query", 3);

    expect(started).toEqual(["a1", "b1", "b3"]);
  });

  it.each([
    { specs: ["user,query=a"], order: "members", second: "a2" },
    { specs: ["user=a", "query=b"], order: "strict", second: "b2" },
  ] as const)("keeps its place with $specs in $order order", async ({ order, second, specs }) => {
    const { end, endSync, send, started } = withSnapshot(specs, order);
    send("user", 1);
    send("query", 2);

    await endSync();
    await end("a1");

    expect(started).toEqual(["a1", second]);
  });

  it("stays behind an event of its script that waits for the next sync", async () => {
    const { end, endSync, send, started } = withSnapshot(["user,query=a"]);
    send("user", 1);
    send("user", 2);
    await endSync();
    await end("a1");

    send("query", 3);
    expect(started).toEqual(["a1"]);

    await endSync();
    await end("a2");
    expect(started).toEqual(["a1", "a2", "a3"]);
  });
});

describe("syncFile", () => {
  it.runIf(process.platform === "linux")(
    "accepts /dev/null, which discards a snapshot",
    async () => {
      await expect(syncFile("/dev/null")).resolves.toBeUndefined();
    },
  );

  it("rejects if the file is gone", async () => {
    await expect(syncFile(`${import.meta.dirname}/gone`)).rejects.toMatchObject({ code: "ENOENT" });
  });
});
