import { describe, expect, it } from "vitest";
import { SignalLoop, QUEUE_LIMIT } from "../src/signal-loop.ts";

/** Creates a listening `SignalLoop` and a function that sends fake signals to it. */
function start() {
  let handler: (signal: NodeJS.Signals) => void = () => {};
  let isListening = true;
  const loop = new SignalLoop({
    onSignal(given) {
      handler = given;
      return () => {
        isListening = false;
      };
    },
  });
  loop.listen();
  return { loop, send: (signal: NodeJS.Signals) => handler(signal), listens: () => isListening };
}

describe("SignalLoop (agent specification §7)", () => {
  it("delivers events in order, whether or not a consumer is already waiting", async () => {
    const { loop, send } = start();
    send("SIGHUP");
    loop.noteEnd("retry-exhausted");

    expect(await loop.next()).toEqual({ kind: "signal", signal: "SIGHUP" });
    expect(await loop.next()).toEqual({ kind: "retry-exhausted" });
    const next = loop.next();
    loop.noteEnd("member-closed");
    loop.noteEnd("shutdown-requested");
    expect(await next).toEqual({ kind: "member-closed" });
    expect(await loop.next()).toEqual({ kind: "shutdown-requested" });
  });

  it.each(["SIGINT", "SIGTERM", "SIGHUP"] as const)(
    "treats %s during a leave as a forced stop, and does not queue it",
    async (signal) => {
      const { loop, send } = start();
      const second = loop.secondSignal();

      send(signal);
      await second;
      loop.noteEnd("member-closed");

      expect(await loop.next()).toEqual({ kind: "member-closed" });
    },
  );

  it("detects a second signal that arrived before the first signal was handled", async () => {
    const { loop, send } = start();
    send("SIGINT");
    send("SIGINT");
    await loop.next();

    await loop.secondSignal();

    expect(await loop.next()).toEqual({ kind: "signal", signal: "SIGINT" });
  });

  it("still dumps the metrics during a leave", async () => {
    const { loop, send } = start();
    void loop.secondSignal();

    send("SIGUSR1");

    expect(await loop.next()).toEqual({ kind: "signal", signal: "SIGUSR1" });
  });

  it("drops events beyond the queue limit", async () => {
    const { loop, send } = start();
    for (let count = 0; count < QUEUE_LIMIT + 10; count += 1) send("SIGHUP");
    for (let count = 0; count < QUEUE_LIMIT; count += 1) await loop.next();

    const next = loop.next();
    send("SIGTERM");

    expect(await next).toEqual({ kind: "signal", signal: "SIGTERM" });
  });

  it("lets a signal interrupt a startup step, and queues later signals as usual", async () => {
    const { loop, send } = start();

    const done = await loop.untilSignal(Promise.resolve("done"));
    const interrupted = loop.untilSignal(new Promise(() => {}));
    send("SIGINT");

    expect([done, await interrupted]).toEqual(["done", undefined]);
    send("SIGTERM");
    expect(await loop.next()).toEqual({ kind: "signal", signal: "SIGTERM" });
  });

  it("defers a SIGHUP that arrives before or during a startup step", async () => {
    const { loop, send } = start();
    send("SIGHUP");

    const waiting = loop.untilSignal(new Promise((resolve) => setImmediate(resolve, "done")));
    send("SIGHUP");

    expect(await waiting).toBe("done");
    expect(await loop.next()).toEqual({ kind: "signal", signal: "SIGHUP" });
  });

  it("stops listening when it is closed", () => {
    const { loop, listens } = start();

    loop.close();

    expect(listens()).toBe(false);
  });
});
