import { createServer, type Server } from "node:net";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { listenOn } from "../../../src/http/server/listen-on.ts";
import { parseListenAddress } from "../../../src/listen-address.ts";

function serverThatFailsOnce(code: string): Server {
  const server = createServer();
  onTestFinished(() => void server.close());
  vi.spyOn(server, "listen").mockImplementationOnce(() => {
    queueMicrotask(() => server.emit("error", Object.assign(new Error(code), { code })));
    return server;
  });
  return server;
}

describe("an HTTP listener", () => {
  it("falls back from [::] to IPv4 on a system without IPv6", async () => {
    const server = serverThatFailsOnce("EAFNOSUPPORT");

    await listenOn(server, parseListenAddress("[::]:0", 1));

    expect(server.address()).toMatchObject({ address: "0.0.0.0" });
  });

  it.each([
    ["[::1]:0", "EAFNOSUPPORT"],
    ["[::]:0", "EADDRINUSE"],
  ])("does not fall back from %s after %s", async (text, code) => {
    const listening = listenOn(serverThatFailsOnce(code), parseListenAddress(text, 1));

    await expect(listening).rejects.toThrow(code);
  });
});
