import { type RpcClient, RpcError } from "@x/agent/rpc-client";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { HangTimeout, watchAgent } from "../../src/connection/agent-watch.ts";

beforeEach(() => void vi.useFakeTimers({ now: 0 }));
afterEach(() => void vi.useRealTimers());

/** A client whose agent can be paused. */
function pausable() {
  let resumed = Promise.resolve({});
  let resume = (): void => {};
  const stats = vi.fn<() => Promise<object>>(() => resumed);
  const abort = vi.fn<(reason: Error) => void>();
  const client = { stats, abort, silentMs: Infinity };
  return {
    client: client as unknown as RpcClient,
    /** Sets how long ago the last byte arrived. */
    trickle: (silentMs: number) => void (client.silentMs = silentMs),
    stats,
    abort,
    pause: () => void (resumed = new Promise((resolve) => (resume = () => resolve({})))),
    resume: () => resume(),
  };
}

describe("watchAgent", () => {
  it("reports each stall with the time of the last response, and its end", async () => {
    const agent = pausable();
    const seen: unknown[] = [];
    using _ = watchAgent(agent.client, {
      onSilent: (since) => seen.push(since.getTime()),
      onRecovery: () => seen.push("recovered"),
    });

    for (const _ of [1, 2]) {
      await vi.advanceTimersByTimeAsync(60_000);
      const pausedMs = Date.now();
      agent.pause();
      await vi.advanceTimersByTimeAsync(60_000);
      agent.resume();
      await vi.advanceTimersByTimeAsync(0);

      expect(seen.splice(0)).toEqual([expect.closeTo(pausedMs, -3.5), "recovered"]);
    }
  });

  it("takes an error from the agent for a response", async () => {
    const agent = pausable();
    agent.stats.mockRejectedValueOnce(new RpcError("remote", "Authentication required"));
    agent.pause();
    const onHang = vi.fn<() => void>();
    using _ = watchAgent(agent.client, { onHang });

    await vi.advanceTimersByTimeAsync(60_000);

    expect(onHang).toHaveBeenCalledOnce();
  });

  it("sends a hung agent only one heartbeat, and stops when it is disposed", async () => {
    const agent = pausable();
    agent.pause();
    const watch = watchAgent(agent.client, {});

    await vi.advanceTimersByTimeAsync(3_600_000);
    watch[Symbol.dispose]();
    agent.resume();
    await vi.advanceTimersByTimeAsync(60_000);

    expect(agent.stats).toHaveBeenCalledOnce();
    expect(vi.getTimerCount()).toBe(0);
  });
});

describe("HangTimeout", () => {
  it("outlasts a stall of 5 s, but not a hang", async () => {
    const agent = pausable();
    using _ = new HangTimeout(agent.client);

    agent.pause();
    await vi.advanceTimersByTimeAsync(5_000);
    agent.resume();
    await vi.advanceTimersByTimeAsync(60_000);
    expect(agent.abort).not.toHaveBeenCalled();

    agent.pause();
    await vi.advanceTimersByTimeAsync(15_000);
    expect(agent.abort.mock.calls).toEqual([[expect.objectContaining({ code: "timed-out" })]]);
  });

  it.each([200, 9_000])("waits for a response whose bytes arrive every %i ms", async (gapMs) => {
    const agent = pausable();
    using _ = new HangTimeout(agent.client);

    agent.pause();
    agent.trickle(gapMs);
    await vi.advanceTimersByTimeAsync(60_000);
    expect(agent.abort).not.toHaveBeenCalled();

    agent.trickle(Infinity);
    await vi.advanceTimersByTimeAsync(15_000);
    expect(agent.abort).toHaveBeenCalledOnce();
  });

  it.each([true, false])("waits for the end of a postponement (recovers: %s)", async (recovers) => {
    const agent = pausable();
    using timeout = new HangTimeout(agent.client);
    timeout.postpone(60_000);

    agent.pause();
    await vi.advanceTimersByTimeAsync(59_000);
    expect(agent.abort).not.toHaveBeenCalled();
    if (recovers) agent.resume();
    await vi.advanceTimersByTimeAsync(2_000);

    expect(agent.abort).toHaveBeenCalledTimes(recovers ? 0 : 1);
  });

  it("reads a response that is waiting when the postponement ends", async () => {
    const agent = pausable();
    using timeout = new HangTimeout(agent.client);
    timeout.postpone(60_000);

    agent.pause();
    await vi.advanceTimersByTimeAsync(60_000);
    agent.resume();
    await vi.advanceTimersByTimeAsync(60_000);

    expect(agent.abort).not.toHaveBeenCalled();
  });

  it("leaves the client alone once it is disposed", async () => {
    const agent = pausable();
    agent.pause();
    const timeout = new HangTimeout(agent.client);

    await vi.advanceTimersByTimeAsync(5_000);
    timeout[Symbol.dispose]();
    await vi.advanceTimersByTimeAsync(60_000);

    expect(agent.abort).not.toHaveBeenCalled();
  });
});
