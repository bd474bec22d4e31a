import { connectRpc, RpcError } from "@x/agent/rpc-client";
import { expect, it, onTestFinished } from "vitest";
import { FakeAgent } from "../support/fake-agent.ts";
import { StallingProxy } from "../support/stalling-proxy.ts";

async function connect(stallsAt?: number) {
  const agent = await FakeAgent.start();
  const proxy = await StallingProxy.start(agent.address, stallsAt);
  onTestFinished(async () => {
    await proxy[Symbol.asyncDispose]();
    await agent.close();
  });
  return { proxy, client: await connectRpc({ address: proxy.address }) };
}

const HANG = new RpcError("timed-out", "the agent hangs");

// The first request is the handshake, and the second is `stats`.
it.each([2, 3])("closing a client fails a call that hangs at request %i", async (request) => {
  const { proxy, client } = await connect(request);
  const outcome = client.readiness().catch((error: unknown) => error);
  await proxy.stalled;

  await client.close();

  expect(await outcome).toMatchObject({ code: "client-closed" });
});

it.each([2, 3])("aborting a client fails a call that hangs at request %i", async (request) => {
  const { proxy, client } = await connect(request);
  const outcome = client.readiness().catch((error: unknown) => error);
  await proxy.stalled;

  client.abort(HANG);

  expect(await outcome).toBe(HANG);
  await expect(client.stats()).rejects.toBe(HANG);
});

it("a hang does not outlive its connection", async () => {
  const { client } = await connect();
  await client.close();

  client.abort(HANG);

  await expect(client.stats()).rejects.toMatchObject({ code: "client-closed" });
});

it("asks for the agent's type once, and opens no other connection", async () => {
  const { proxy, client } = await connect();

  await client.readiness();
  await client.config();
  await client.readiness();
  await client.close();

  // The handshake, `stats` and the three calls.
  expect(proxy.requestCount).toBe(5);
});
