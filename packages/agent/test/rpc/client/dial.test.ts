import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { describe, expect, it, onTestFinished } from "vitest";
import { connectRpc } from "../../../src/rpc/client/connect-rpc.ts";
import { dial, toDialError } from "../../../src/rpc/client/dial.ts";

const target = { host: "agent.example", port: 7373 };

function systemError(fields: object): Error {
  return Object.assign(new Error("as the system says it"), fields);
}

function textOf(error: Error): string {
  return toDialError(error, target).message;
}

describe("connecting", () => {
  it.skipIf(process.platform !== "linux")("enables TCP keep-alive", async () => {
    const server = createServer().listen(0, "127.0.0.1");
    onTestFinished(() => void server.close());
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;

    const socket = await dial(`127.0.0.1:${port}`, { timeoutMs: 30_000 });
    onTestFinished(() => void socket.destroy());

    // The columns are the remote port, the state, the queues, and the timer, where 2 is keep-alive.
    const row = new RegExp(`:0*${port.toString(16)} 01 \\S+ 02:`, "i");
    await expect.poll(() => readFileSync("/proc/net/tcp", "utf8")).toMatch(row);
  });

  it("accepts undefined options, such as unset environment variables", async () => {
    const signal = AbortSignal.abort(new Error("cancelled"));

    await expect(
      connectRpc({ address: undefined, authKey: undefined, timeoutMs: undefined, signal }),
    ).rejects.toThrow("cancelled");
  });
});

describe("toDialError (command line specification §3)", () => {
  it.each([
    ["ECONNREFUSED", "connection refused"],
    ["EHOSTUNREACH", "no route to host"],
    ["ENETUNREACH", "network is unreachable"],
    ["ETIMEDOUT", "connection timed out"],
    ["EACCES", "permission denied"],
    ["ECONNRESET", "connection reset by peer"],
    ["EADDRNOTAVAIL", "cannot assign requested address"],
    ["EWHATEVER", "as the system says it"],
  ])("formats %s like HashiCorp Serf", (code, why) => {
    const error = systemError({ code, syscall: "connect", address: "10.0.0.1", port: 7373 });

    expect(textOf(error)).toBe(`dial tcp 10.0.0.1:7373: connect: ${why}`);
  });

  it("reports the error for the first address that a host name resolves to", () => {
    const refused = { code: "ECONNREFUSED", syscall: "connect", port: 7373 };
    const error = new AggregateError([
      systemError({ ...refused, address: "::1" }),
      systemError({ ...refused, address: "127.0.0.1" }),
    ]);

    expect(textOf(error)).toBe("dial tcp [::1]:7373: connect: connection refused");
  });

  it("reports a name that does not exist, and the name server", () => {
    const error = systemError({ code: "ENOTFOUND", syscall: "getaddrinfo" });

    expect(textOf(error)).toMatch(/^dial tcp: lookup agent\.example( on \S+:\d+)?: no such host$/);
  });

  it("reports a failed lookup", () => {
    const error = systemError({ code: "EAI_AGAIN", syscall: "getaddrinfo" });

    expect(textOf(error)).toBe(
      "dial tcp: lookup agent.example: Temporary failure in name resolution",
    );
  });
});
