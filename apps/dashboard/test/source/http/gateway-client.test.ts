import { createServer, type RequestListener, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { GatewayClient } from "../../../src/source/http/gateway-client.ts";

let server: Server;
afterEach(() => void server.close());

async function clientOf(listener: RequestListener): Promise<GatewayClient> {
  server = createServer(listener);
  await new Promise<void>((resolve) => void server.listen(0, "127.0.0.1", resolve));
  return new GatewayClient(new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`));
}

describe("GatewayClient", () => {
  it.each([200, 503])("gives a readable error if a %i response is truncated", async (status) => {
    const client = await clientOf(({ socket }, response) => {
      response.writeHead(status).write('{"members":', () => socket.end());
    });
    const error = { status: 0, message: "The agent is not responding. Is it still running?" };

    await expect(client.json("GET", "v1/members")).rejects.toMatchObject(error);
    await expect(client.stream("GET", "v1/events", {}, () => {})).rejects.toMatchObject(error);
  });

  it("says that a change without a response may still take effect", async () => {
    const client = await clientOf(({ socket }) => socket.end());

    await expect(client.json("POST", "v1/events")).rejects.toThrow("may still take effect");
  });

  it("times out even if the request ignores being aborted", async () => {
    const client = await clientOf(() => {});
    const hung = vi.spyOn(globalThis, "fetch").mockReturnValue(new Promise(() => {}));
    onTestFinished(() => hung.mockRestore());

    await expect(client.json("GET", "v1/status", { timeoutMs: 1 })).rejects.toThrow(
      "not responding",
    );
  });

  it("gives a readable error if a proxy responds with HTML", async () => {
    const client = await clientOf((_, response) => response.end("<h1>Sign in</h1>"));

    await expect(client.json("GET", "v1/members")).rejects.toThrow("possibly from a proxy");
  });
});
