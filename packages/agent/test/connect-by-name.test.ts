/** Health checks, the RPC client and connection tests all wait for a slow first address. */
import dns from "node:dns";
import { Socket } from "node:net";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { testTcpConnection } from "@x/services/node/internal";
import { dial } from "../src/rpc/client/dial.ts";
import { connectHost } from "../src/services/checks/resolve-and-connect.ts";

const { signal } = new AbortController();

/**
 * Replaces the network with one in which every name has these addresses. The first attempt connects
 * only after the second has started. Returns the sockets of the attempts.
 */
function slowFirstAddress(addresses: readonly string[]): readonly Socket[] {
  const sockets: Socket[] = [];
  const answers = addresses.map((address) => ({ address, family: 4 }));
  const answer = (...args: unknown[]): void =>
    process.nextTick(args.at(-1) as () => void, null, answers);
  const lookup = vi.spyOn(dns, "lookup").mockImplementation(answer);
  const connect = vi.spyOn(Socket.prototype, "connect").mockImplementation(function (this: Socket) {
    if (sockets.push(this) === 2) queueMicrotask(() => sockets[0]?.emit("connect"));
    return this;
  });
  onTestFinished(() => {
    lookup.mockRestore();
    connect.mockRestore();
    for (const socket of sockets) socket.destroy();
  });
  return sockets;
}

describe("a connection to a name with two addresses", () => {
  const addresses = ["192.0.2.1", "192.0.2.2"];

  it.each([
    ["a health check", () => connectHost({ host: "localhost", port: 80 }, signal)],
    ["the RPC client", () => dial("agent.example.:7373", { timeoutMs: 30_000 })],
  ])("lets %s use the slow first address", async (_, connect) => {
    const sockets = slowFirstAddress(addresses);

    expect(await connect()).toBe(sockets[0]);
    expect(sockets.map((socket) => socket.destroyed)).toEqual([false, true]);
  });

  it("passes a connection test through the slow first address", async () => {
    const sockets = slowFirstAddress(addresses);

    expect(await testTcpConnection("web.example.", 80, signal)).toBe(true);
    expect(sockets.map((socket) => socket.destroyed)).toEqual([true, true]);
  });

  it("is not attempted by a connection test if one address is loopback", async () => {
    const sockets = slowFirstAddress(["192.0.2.1", "127.0.0.1"]);

    expect(await testTcpConnection("web.example.", 80, signal)).toBe(false);
    expect(sockets).toEqual([]);
  });

  it("closes its attempts when the RPC client times out", async () => {
    const sockets = slowFirstAddress(addresses);

    await expect(dial("agent.example.:7373", { timeoutMs: 1 })).rejects.toMatchObject({
      code: "timed-out",
      message: "dial tcp agent.example.:7373: i/o timeout",
    });
    expect(sockets.map((socket) => socket.destroyed)).toEqual([true]);
  });
});
