import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { describe, expect, it, onTestFinished } from "vitest";
import { startRpcServer } from "../../../src/index.ts";
import { connectWithFoundToken } from "../../../src/rpc/client/connect-rpc.ts";
import { ScriptedBackend } from "../../support/scripted-backend.ts";

async function startServer(authKey: string): Promise<string> {
  const backend = new ScriptedBackend();
  const server = await startRpcServer({ host: "127.0.0.1", port: 0, backend, authKey });
  onTestFinished(() => server.close());
  return `127.0.0.1:${server.address.port}`;
}

describe("connectWithFoundToken", () => {
  it("looks for the token again at a reconnection", async () => {
    let token = "secret";
    await using first = await connectWithFoundToken(await startServer(token), async () => token);
    token = "";

    await using second = await first.connectAgain({});

    await expect(first.members()).resolves.toBeInstanceOf(Array);
    await expect(second.members()).rejects.toThrow("Authentication required");
  });

  it("connects without a token that the agent rejects, also at a reconnection", async () => {
    let token = "";
    await using first = await connectWithFoundToken(await startServer(""), async () => token);
    token = "unused";

    await using second = await first.connectAgain({});

    await expect(second.members()).resolves.toBeInstanceOf(Array);
  });

  it("reports a missing token, not an invalid one, if the agent has another token", async () => {
    await using client = await connectWithFoundToken(await startServer("new"), async () => "old");

    await expect(client.members()).rejects.toThrow("Authentication required");
  });

  it("sends nothing if the listener changes while it connects", async () => {
    const server = createServer().listen(0, "127.0.0.1");
    onTestFinished(() => void server.close());
    await once(server, "listening");
    const received = once(server, "connection").then(([socket]) => socket.toArray());
    const tokens = ["secret", ""];

    const connecting = connectWithFoundToken(
      `127.0.0.1:${(server.address() as AddressInfo).port}`,
      async () => tokens.shift() ?? "",
    );

    await expect(connecting).rejects.toMatchObject({ code: "dial-failed" });
    expect(await received).toEqual([]);
  });
});
