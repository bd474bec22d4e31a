import { once } from "node:events";
import { type AddressInfo, connect, createServer, Socket } from "node:net";
import { describe, expect, it, onTestFinished } from "vitest";
import { RpcSession } from "../../../src/rpc/client/rpc-session.ts";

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

  it.each([
    ["closes its side too", false],
    ["never closes its side", true],
  ])(
    "closes without a reset while an answer is unread, if the agent %s",
    async (_, allowHalfOpen) => {
      const server = createServer({ allowHalfOpen }).listen(0, "127.0.0.1");
      onTestFinished(() => void server.close());
      await once(server, "listening");
      const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
      const [[agent]] = await Promise.all([once(server, "connection"), once(socket, "connect")]);
      onTestFinished(() => void agent.destroy());
      const session = new RpcSession(socket, { writeTimeoutMs: 1_000 });
      // This rejects if the connection is reset.
      const ended = once(agent.resume(), "end");

      agent.write("a late answer");
      await session.close();

      await expect(ended).resolves.toEqual([]);
    },
  );
});
