import * as fc from "fast-check";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { HandlerQueues, REPLACED_RUN_TIMEOUT_MS } from "../../src/handler/handler-queues.ts";
import { parseHandlerSpec } from "../../src/handler/handler-spec.ts";
import { HANDLER_QUEUE_LIMIT } from "../../src/handler/script-queue.ts";
import { query, userEvent } from "../support/members.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] }));
afterEach(() => void vi.useRealTimers());

/** Queues whose runs last until the test ends them. A run is named by its script and payload. */
function setUp(...specs: string[]) {
  const started: string[] = [];
  const warnings: string[] = [];
  const running = new Map<string, () => void>();
  const counts = { dropped: 0 };
  const queues = new HandlerQueues(specs.flatMap(parseHandlerSpec), {
    order: "members",
    nowMs: () => 0,
    start(script, { event }) {
      const name = script + ("payload" in event ? new TextDecoder().decode(event.payload) : "");
      started.push(name);
      return { script, ended: new Promise<void>((resolve) => running.set(name, resolve)) };
    },
    log: (_level, text) => void warnings.push(text),
    onDrop: () => void (counts.dropped += 1),
  });
  const end = async (name: string): Promise<void> => {
    running.get(name)?.();
    running.delete(name);
    await vi.advanceTimersByTimeAsync(0);
  };
  return {
    queues,
    started,
    warnings,
    running,
    counts,
    end,
    deploy: (...versions: number[]): void => {
      for (const version of versions) queues.add(userEvent("deploy", String(version)));
    },
    reload: (...next: string[]): void => queues.setHandlers(next.flatMap(parseHandlerSpec)),
    /** Ends every run, also those that start meanwhile, and returns the names of all runs. */
    finish: async (): Promise<string> => {
      for (const name of running.keys()) await end(name);
      return started.join(" ");
    },
  };
}

/** A handler that is busy with version 1, while versions 2 and 3 wait. */
function busy(...others: string[]) {
  const setup = setUp("user:deploy=old", ...others);
  setup.deploy(1, 2, 3);
  return setup;
}

describe("a reload that removes a handler", () => {
  it.each([[[]], [["user:other=old"]], [["query=new"]]])(
    "skips its queued events, with one warning: %j",
    async (next) => {
      const { reload, finish, warnings } = busy();

      reload(...next);

      expect(await finish()).toBe("old1");
      expect(warnings).toEqual(["Script 'old' skipped 2 events: its handler was removed"]);
    },
  );

  it("gives a shutdown no events to wait for, although the handler hangs", async () => {
    const { queues, reload, finish, warnings } = busy();
    reload();

    await queues.prepareStop(1_000);

    expect([queues.work("queued"), warnings.length]).toEqual([[], 1]);
    expect([await finish(), warnings.length]).toEqual(["old1", 1]);
  });

  it("does not mistake an unchanged handler for a replacement", async () => {
    const { reload, finish } = busy("user=audit");

    reload("user=audit");

    expect(await finish()).toBe("old1 audit1 audit2 audit3");
  });

  it("does not mistake another handler's new command for a replacement", async () => {
    const { reload, finish } = busy("user=audit");

    reload("user=log");

    expect(await finish()).toBe("old1 audit1 log2 log3");
  });

  it("loses nothing if the next reload adds the handler back", async () => {
    const { reload, deploy, finish, warnings } = busy();

    reload();
    reload("user:deploy=old");
    deploy(4);

    expect([await finish(), warnings]).toEqual(["old1 old2 old3 old4", []]);
  });

  it("lets later handlers respond to a skipped query", async () => {
    const turns: Promise<void>[] = [];
    const { promise, resolve } = deferred();
    const queues = new HandlerQueues(["query=old", "query=other"].flatMap(parseHandlerSpec), {
      order: "members",
      nowMs: () => 0,
      start(script, { turn }) {
        if (script === "other" && turn) turns.push(turn.wait(1_000));
        return { script, ended: (script === "old" ? promise : Promise.resolve()).then(turn?.end) };
      },
      log: () => undefined,
      onDrop: () => undefined,
    });
    queues.add(query("load", "1", []));
    queues.add(query("load", "2", []));

    queues.setHandlers(parseHandlerSpec("query=other"));
    resolve();
    await vi.advanceTimersByTimeAsync(0);

    expect([turns.length, vi.getTimerCount()]).toEqual([2, 0]);
  });
});

describe("a reload that changes a command", () => {
  it("hands the queue to the new command, which waits for the current run", async () => {
    const { reload, deploy, started, finish, warnings } = busy();

    reload("query=unrelated", "user:deploy=new");
    deploy(4);
    await vi.advanceTimersByTimeAsync(REPLACED_RUN_TIMEOUT_MS - 1);

    expect(started).toEqual(["old1"]);
    expect([await finish(), warnings]).toEqual(["old1 new2 new3 new4", []]);
    expect(vi.getTimerCount()).toBe(0);
  });

  it("pairs each of several changed commands by its filters", async () => {
    const { reload, finish } = busy("user,query=audit");

    reload("query,user=log", "user:deploy=new");

    expect(await finish()).toBe("old1 audit1 new2 log2 new3 log3");
  });

  it("stops waiting for a run that hangs, but a shutdown still knows of it", async () => {
    const { queues, reload, end, started, warnings } = busy();
    reload("user:deploy=newer");
    reload("user:deploy=new");

    await vi.advanceTimersByTimeAsync(REPLACED_RUN_TIMEOUT_MS);
    expect(started).toEqual(["old1", "new2"]);
    await end("new2");
    await end("new3");

    expect(warnings).toEqual(["Script 'old' is still running: 'new' no longer waits for it"]);
    expect(queues.work("running")).toHaveLength(1);
    await end("old1");
    expect([started, queues.work("running")]).toEqual([["old1", "new2", "new3"], []]);
  });

  it("stops waiting even if the old command has meanwhile become another handler", async () => {
    const { queues, reload, started } = busy();
    reload("user:deploy=new");
    reload("user:deploy=new", "user:other=old");
    queues.add(userEvent("other", "9"));

    await vi.advanceTimersByTimeAsync(REPLACED_RUN_TIMEOUT_MS);

    expect(started).toContain("new2");
  });

  it("keeps waiting if the change is reverted", async () => {
    const { reload, started, finish } = busy();
    reload("user:deploy=new");
    reload("user:deploy=old");

    await vi.advanceTimersByTimeAsync(2 * REPLACED_RUN_TIMEOUT_MS);

    expect(started).toEqual(["old1"]);
    expect(await finish()).toBe("old1 old2 old3");
  });

  it("gives no command an event that its filter does not match", async () => {
    const { reload, finish } = busy();

    reload("user:deploy=new", "user:restart=old");
    reload("user:deploy=new", "user:restart=restart");

    expect(await finish()).toBe("old1 old2 old3");
  });

  it("gives no command an event that it has already handled", async () => {
    const { reload, end, finish } = busy("user:deploy=twin");
    for (const name of ["twin1", "twin2", "twin3"]) await end(name);

    reload("user:deploy=old");
    reload("user:deploy=twin");

    expect(await finish()).toBe("old1 twin1 twin2 twin3");
  });

  it("starts nothing, and leaves no timer, once the queues are closed", async () => {
    const { queues, reload, finish } = busy();
    reload("user:deploy=new");

    queues.close();

    expect([vi.getTimerCount(), await finish()]).toEqual([0, "old1"]);
  });

  it.each([
    ["its filter changes too", [], ["user=new"]],
    ["two commands replace it", [], ["user:deploy=new", "user:deploy=newer"]],
    ["one command replaces two", ["user:deploy=twin"], ["user:deploy=new"]],
  ])("leaves the queue with the old command if %s", async (_title, others, next) => {
    const { reload, finish } = busy(...others);

    reload(...next);

    expect((await finish()).match(/(old|new\w*?)\d/g)).toEqual(["old1", "old2", "old3"]);
  });

  it("runs each event once, in order and alone, through any history of such reloads", () => {
    const step = fc.constantFrom("deploy", "end", "a", "b", "c");
    const property = fc.property(fc.array(step, { maxLength: 40 }), async (steps) => {
      const { deploy, reload, end, finish, running } = setUp("user:deploy=a");
      const versions: number[] = [];
      for (const each of steps) {
        if (each === "deploy") deploy(versions.push(versions.length + 1));
        else if (each === "end") await end([...running.keys()].join());
        else reload(`user:deploy=${each}`);
        expect(running.size).toBeLessThanOrEqual(1);
      }
      expect((await finish()).replaceAll(/[abc]/g, "")).toBe(versions.join(" "));
    });
    return fc.assert(property);
  });
});

describe("a pause", () => {
  it("starts no script until it ends, and then keeps the order", async () => {
    const { queues, deploy, started, finish } = setUp("user=a");
    queues.pause();
    deploy(1, 2);
    await vi.advanceTimersByTimeAsync(1_000);
    expect(started).toEqual([]);

    queues.resume();
    deploy(3);
    await vi.advanceTimersByTimeAsync(0);

    expect(await finish()).toBe("a1 a2 a3");
  });

  it("makes a stop wait for the whole run of a single event that it has held back", async () => {
    const { queues, deploy, started, end } = setUp("user=a");
    const onFlushed = vi.fn<() => void>();
    queues.pause();
    deploy(1);

    queues.resume();
    void Promise.all(queues.work("queued")).then(onFlushed);
    await vi.advanceTimersByTimeAsync(9_000);

    expect(started).toEqual(["a1"]);
    expect(onFlushed).not.toHaveBeenCalled();
    await end("a1");
    expect(onFlushed).toHaveBeenCalledOnce();
  });

  it("holds a full queue, and reports what exceeds it", () => {
    const { queues, deploy, counts, warnings } = setUp("user=a");
    queues.pause();

    for (let version = 0; version < HANDLER_QUEUE_LIMIT + 5; version += 1) deploy(version);

    expect(queues.queuedCount).toBe(16_384);
    expect([counts.dropped, warnings]).toEqual([5, [expect.stringContaining("dropping events")]]);
  });
});

function deferred(): { readonly promise: Promise<void>; readonly resolve: () => void } {
  let resolve = (): void => undefined;
  return { promise: new Promise<void>((done) => (resolve = done)), resolve: () => resolve() };
}
