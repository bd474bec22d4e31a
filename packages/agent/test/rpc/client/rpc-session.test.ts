import { once } from "node:events";
import { type AddressInfo, connect, createServer, Socket } from "node:net";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { CALL_LIMIT, RpcSession } from "../../../src/rpc/client/rpc-session.ts";

/** A fake socket that accepts all data and counts the writes. */
class CountingSocket extends Socket {
  writeCount = 0;

  override _write(_bytes: unknown, _encoding: unknown, written: (error?: Error) => void): void {
    this.writeCount += 1;
    written();
  }

  override _writev(_pieces: unknown, written: (error?: Error) => void): void {
    this.writeCount += 1;
    written();
  }
}

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

describe("RpcSession", () => {
  it("writes a lone call immediately, and batches further calls in the same tick", async () => {
    const socket = new CountingSocket();
    const session = new RpcSession(socket, { writeTimeoutMs: 1_000 });
    const calls = [session.call("stats", null, {})];
    const aloneCount = socket.writeCount;

    for (let more = 0; more < 50; more += 1) calls.push(session.call("stats", null, {}));
    const sameTurnCount = socket.writeCount;
    await turn();

    expect([aloneCount, sameTurnCount, socket.writeCount]).toEqual([1, 1, 2]);
    const settled = Promise.allSettled(calls);
    await session.close();
    expect(new Set((await settled).map(({ status }) => status))).toEqual(new Set(["rejected"]));
  });

  it("keeps no block of the buffer pool in memory for a queued request", async () => {
    const socket = new CountingSocket();
    const write = vi.spyOn(socket, "write");
    const session = new RpcSession(socket, { writeTimeoutMs: 1_000 });

    const settled = Promise.allSettled([session.call("auth", { AuthKey: "token" }, {})]);

    const request = write.mock.lastCall?.[0] as Uint8Array;
    expect(request.buffer.byteLength).toBeLessThanOrEqual(8_192);
    await session.close();
    await settled;
  });

  it("rejects a call beyond the limit of pending calls", async () => {
    const session = new RpcSession(new CountingSocket(), { writeTimeoutMs: 60_000 });
    const pending = Promise.allSettled(
      Array.from({ length: CALL_LIMIT }, () => session.call("stats", null, {})),
    );

    await expect(session.call("stats", null, {})).rejects.toMatchObject({ code: "too-many-calls" });

    await session.close();
    expect((await pending).at(-1)).toMatchObject({ reason: { code: "client-closed" } });
  });

  it("rejects a new stream at the limit of pending calls, but still stops an open one", async () => {
    const socket = new CountingSocket();
    const session = new RpcSession(socket, { writeTimeoutMs: 60_000 });
    const subscribe = () => session.subscribe("stream", { Type: "*" }, 1, {}, () => {});
    const open = subscribe();
    const pending = Promise.allSettled(
      Array.from({ length: CALL_LIMIT - 1 }, () => session.call("stats", null, {})),
    );
    await turn();
    const writeCount = socket.writeCount;

    await expect(subscribe()[Symbol.asyncIterator]().next()).rejects.toMatchObject({
      code: "too-many-calls",
    });
    open.close();
    await turn();

    expect(socket.writeCount).toBe(writeCount + 1);
    await session.close();
    await pending;
  });

  it("times out and disconnects if a write never completes", async () => {
    class StalledSocket extends Socket {
      override _write(): void {}
    }
    const socket = new StalledSocket();
    const session = new RpcSession(socket, { writeTimeoutMs: 1 });

    await expect(session.call("stats", null, {})).rejects.toMatchObject({ code: "timed-out" });
    expect(socket.destroyed).toBe(true);
  });

  it("sends nothing for a subscription whose signal is already aborted", async () => {
    const socket = new CountingSocket();
    const session = new RpcSession(socket, { writeTimeoutMs: 1_000 });
    const signal = AbortSignal.abort(new Error("cancelled"));

    const { ready } = session.subscribe("stream", { Type: "*" }, 1, { signal }, () => {});

    await expect(ready).rejects.toThrow("cancelled");
    expect(socket.writeCount).toBe(0);
  });

  it.each([
    ["closes its side too", false],
    ["never closes its side", true],
  ])(
    "closes without a reset while a response is unread, if the agent %s",
    async (_, allowHalfOpen) => {
      const server = createServer({ allowHalfOpen }).listen(0, "127.0.0.1");
      onTestFinished(() => void server.close());
      await once(server, "listening");
      const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
      const [[agent]] = await Promise.all([once(server, "connection"), once(socket, "connect")]);
      onTestFinished(() => void agent.destroy());
      const session = new RpcSession(socket, { writeTimeoutMs: 1_000 });
      // This promise rejects if the client resets the connection instead of closing it cleanly.
      const ended = once(agent.resume(), "end");

      agent.write("a late answer");
      await session.close();

      await expect(ended).resolves.toEqual([]);
    },
  );
});
