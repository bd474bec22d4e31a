import { until } from "@x/test-support";
import { afterEach, describe, expect, it } from "vitest";
import { MemoryTransport, type MemoryNetwork } from "../../../examples/memory-transport.ts";
import { InvariantError } from "../../../src/errors.ts";
import { NodeDriver, type DriverListener } from "../../../src/node/driver/node-driver.ts";
import { SocketTransport } from "../../../src/node/transport/socket-transport.ts";
import type { TransportReport } from "../../../src/node/transport/transport.ts";
import { StubTransport } from "../harness/stub-transport.ts";
import { StubCore } from "../harness/stub-core.ts";
import { turns } from "../harness/event-loop-turns.ts";

type Driver = NodeDriver<string, string>;

const DATAGRAM = { bytes: new Uint8Array(1), source: { address: "192.0.2.1", port: 1 } };

describe("NodeDriver", () => {
  const drivers: Driver[] = [];
  const network: MemoryNetwork = new Map();
  let nextPort = 1;
  const drive = (core: StubCore, listener: DriverListener<string, string> = {}): Driver => {
    nextPort += 1;
    const transport = new MemoryTransport(network, { address: "192.0.2.1", port: nextPort });
    const driver = new NodeDriver(core, transport, listener);
    drivers.push(driver);
    return driver;
  };
  afterEach(async () => {
    await Promise.all(drivers.splice(0).map((driver) => driver.close()));
  });

  it("performs directives in order, at the start and after every call", () => {
    const core = new StubCore();
    const received: string[] = [];
    core.emit("before");
    const driver = drive(core, {
      onEvent: (event) => received.push(event),
      onReport: (report) => received.push(`report ${report}`),
    });

    driver.call(() => {
      core.emit("one");
      core.want({ kind: "report", report: "two" });
      core.emit("three");
    });

    expect(received).toEqual(["before", "one", "report two", "three"]);
  });

  it("propagates a call's result or error, and runs its directives in either case", () => {
    const core = new StubCore();
    const received: string[] = [];
    const driver = drive(core, { onEvent: (event) => received.push(event) });

    expect(driver.call(() => 42)).toBe(42);
    expect(() =>
      driver.call(() => {
        core.emit("told");
        throw new RangeError("caller's mistake");
      }),
    ).toThrow("caller's mistake");
    expect(received).toEqual(["told"]);
  });

  it("lets a listener call the core; its directives come after the earlier ones", () => {
    const core = new StubCore();
    const received: string[] = [];
    const driver = drive(core, {
      onEvent: (event) => {
        received.push(event);
        if (event === "first") driver.call(() => core.emit("caused"));
      },
    });

    driver.call(() => core.emit("first", "second"));

    expect(received).toEqual(["first", "second", "caused"]);
  });

  it("lets a hook call the core during a call, and carries out the directives at the end", () => {
    const core = new StubCore();
    const received: string[] = [];
    const driver = drive(core, { onEvent: (event) => received.push(event) });

    driver.call(() => {
      core.emit("outer, begun");
      driver.call(() => core.emit("inner"));
      expect(received).toEqual([]);
      core.emit("outer, done");
    });

    expect(received).toEqual(["outer, begun", "inner", "outer, done"]);
  });

  it("carries out the other directives when a listener throws, and does not hide the error", async () => {
    const core = new StubCore();
    const received: string[] = [];
    const driver = drive(core, {
      onEvent: (event) => {
        if (event === "bad") throw new Error("listener broke");
        received.push(event);
      },
    });
    const before = process.listeners("uncaughtException");
    process.removeAllListeners("uncaughtException");
    const uncaught = new Promise((resolve) => {
      process.once("uncaughtException", resolve);
    });

    driver.call(() => core.emit("bad", "good"));
    const seen = await uncaught;
    for (const listener of before) process.on("uncaughtException", listener);

    expect(received).toEqual(["good"]);
    expect(seen).toMatchObject({ message: "listener broke" });
  });

  it("calls handleTimeout no earlier than the deadline and measures the delay", async () => {
    const core = new StubCore();
    const driver = drive(core);
    let firedAtMs = 0;
    core.onInput = () => (firedAtMs = performance.now());

    const dueMs = driver.call((nowMs) => (core.deadlineMs = nowMs + 20));
    await until(() => core.timeoutCount === 1);

    expect(firedAtMs).toBeGreaterThanOrEqual(dueMs);
    expect(driver.loopDelay.sampleCount).toBeGreaterThanOrEqual(1);
    expect(driver.loopDelay.maxMs).toBeLessThan(10_000);
  });

  it("moves the timer when an earlier deadline appears", async () => {
    const core = new StubCore();
    const driver = drive(core);

    driver.call((nowMs) => (core.deadlineMs = nowMs + 3_600_000));
    driver.call((nowMs) => (core.deadlineMs = nowMs + 5));

    await until(() => core.timeoutCount === 1, 10_000);
    expect(core.deadlineMs).toBe(Infinity);
  });

  it("does not call handleTimeout early if the deadline is slightly postponed", async () => {
    const core = new StubCore();
    const driver = drive(core);

    driver.call((nowMs) => (core.deadlineMs = nowMs + 1));
    const movedMs = driver.call((nowMs) => (core.deadlineMs = nowMs + 90));
    await until(() => core.timeoutCount === 1);

    expect(core.timesMs.every((timeMs) => timeMs >= movedMs)).toBe(true);
  });

  it("cancels the old timer if the deadline is removed or postponed by a long time", async () => {
    const clock = new StubCore();
    const moved = [3_600_000, Infinity].map((far) => {
      const core = new StubCore();
      const driver = drive(core);
      driver.call((nowMs) => (core.deadlineMs = nowMs + 1));
      driver.call((nowMs) => (core.deadlineMs = nowMs + far));
      return driver;
    });

    // Wait for a 5 ms timer on a third driver. By then, the two 1 ms timers would have fired if
    // they had not been cancelled.
    drive(clock).call((nowMs) => (clock.deadlineMs = nowMs + 5));
    await until(() => clock.timeoutCount === 1);

    expect(moved.map(({ loopDelay }) => loopDelay.sampleCount)).toEqual([0, 0]);
  });

  it("handles a deadline that is further away than Node's longest timer (24.8 days)", async () => {
    const core = new StubCore();
    const driver = drive(core);

    driver.call((nowMs) => (core.deadlineMs = nowMs + 30 * 86_400_000));
    await turns(200);

    expect(core.timeoutCount).toBe(0);
    expect(driver.loopDelay.sampleCount).toBe(0);
  });

  it("handles datagrams even if a timer is always due", async () => {
    const core = new StubCore();
    const driver = drive(core);
    const sender = new MemoryTransport(network, { address: "192.0.2.9", port: 9 });
    let roundCount = 0;
    core.onInput = (kind) => {
      if (kind === "timeout" && core.datagrams.length === 0 && roundCount < 100_000) {
        roundCount += 1;
        core.deadlineMs = 0;
      }
    };

    driver.call(() => (core.deadlineMs = 0));
    sender.sendDatagram(driver.localEndpoint, Uint8Array.of(1));
    await until(() => core.datagrams.length === 1);

    expect(roundCount).toBeLessThan(100_000);
  });

  it("keeps time monotonic even if transport timestamps go backwards", () => {
    const core = new StubCore();
    const transport = new StubTransport();
    const driver = new NodeDriver(core, transport);

    const laterMs = driver.call((nowMs) => nowMs);
    transport.handler?.handleDatagram(DATAGRAM, laterMs - 1_000);
    transport.handler?.handleDatagram(DATAGRAM, laterMs + 1);

    expect(core.timesMs).toEqual([laterMs, laterMs + 1]);
  });

  it("passes the transport's reports to the listener", () => {
    const transport = new StubTransport();
    const reports: TransportReport[] = [];
    const report = { kind: "accept-failed", message: "no descriptor left", retryMs: 5 } as const;
    drivers.push(
      new NodeDriver(new StubCore(), transport, {
        onTransportReport: (transportReport) => reports.push(transportReport),
      }),
    );

    transport.handler?.handleTransportReport(report);

    expect(reports).toEqual([report]);
  });

  it("can be closed twice, then ignores input and rejects calls", async () => {
    const core = new StubCore();
    const transport = new StubTransport();
    const driver = new NodeDriver(core, transport);
    driver.call((nowMs) => (core.deadlineMs = nowMs + 1));

    await driver.close();
    await driver.close();
    transport.handler?.handleDatagram(DATAGRAM, performance.now());
    await turns();

    expect(driver.isClosed).toBe(true);
    expect(transport.closeCount).toBeGreaterThan(0);
    expect(core.datagrams).toEqual([]);
    expect(core.timeoutCount).toBe(0);
    expect(() => driver.call(() => undefined)).toThrow(InvariantError);
  });

  it("stops in the middle of a batch when a listener closes it", () => {
    const core = new StubCore();
    const received: string[] = [];
    const driver = drive(core, {
      onEvent: (event) => {
        received.push(event);
        void driver.close();
      },
    });

    driver.call(() => core.emit("last words", "too late"));

    expect(received).toEqual(["last words"]);
  });
});

describe("NodeDriver on sockets", () => {
  it("carries datagrams and streams between two cores on ephemeral ports", async () => {
    const [leftCore, rightCore] = [new StubCore(), new StubCore()];
    await using left = new NodeDriver(leftCore, await bindLoopback());
    await using right = new NodeDriver(rightCore, await bindLoopback());
    const target = right.localEndpoint;

    left.call(() =>
      leftCore.want(
        { kind: "send-datagram", target, bytes: Uint8Array.of(1) },
        { kind: "open-stream", streamId: 1, target, timeoutMs: 10_000 },
        { kind: "write-stream", streamId: 1, bytes: Uint8Array.of(2) },
        { kind: "close-stream", streamId: 1 },
      ),
    );
    await until(() => rightCore.datagrams.length === 1);
    await until(() => rightCore.streamEvents.some(({ kind }) => kind === "ended"));

    expect(target.port).toBeGreaterThan(0);
    expect(rightCore.streamEvents.map(({ kind }) => kind)).toEqual(["accepted", "data", "ended"]);
    expect(rightCore.datagrams[0]?.source).toEqual(left.localEndpoint);
  });

  it("uses a single timer however often the deadline moves", async () => {
    const core = new StubCore();
    await using driver = new NodeDriver(core, await bindLoopback());
    const timersBefore = timerCount();

    driver.call((nowMs) => (core.deadlineMs = nowMs + 50));
    for (let call = 0; call < 100; call += 1)
      driver.call((nowMs) => (core.deadlineMs = nowMs + 50));
    const timersWaiting = timerCount() - timersBefore;
    await until(() => core.timeoutCount === 1);

    expect(timersWaiting).toBe(1);
    // `sampleCount` counts timer firings. The timer fires at the original deadline, and is then
    // re-armed for the final one. Each firing may be repeated once, because the driver also re-arms
    // a timer that Node fires slightly early.
    expect(driver.loopDelay.sampleCount).toBeLessThanOrEqual(4);
  });

  it("reads received data before timeouts after the process was blocked", async () => {
    const core = new StubCore();
    const inputs: string[] = [];
    core.onInput = (kind) => inputs.push(kind);
    await using driver = new NodeDriver(core, await bindLoopback());

    driver.call((nowMs) => {
      core.deadlineMs = nowMs + 5;
      core.want({ kind: "send-datagram", target: driver.localEndpoint, bytes: Uint8Array.of(1) });
    });
    const stallUntilMs = performance.now() + 50;
    while (performance.now() < stallUntilMs);
    await until(() => inputs.length === 2);

    expect(inputs).toEqual(["datagram", "timeout"]);
  });
});

function bindLoopback(): Promise<SocketTransport> {
  return SocketTransport.bind({ bindAddress: "127.0.0.1", bindPort: 0 });
}

function timerCount(): number {
  return process.getActiveResourcesInfo().filter((kind) => kind === "Timeout").length;
}
