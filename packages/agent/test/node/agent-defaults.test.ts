import { hostname } from "node:os";
import { afterEach, expect, it, vi } from "vitest";
import { Agent } from "../../src/agent.ts";
import { connectRpc } from "../../src/rpc/client/index.ts";

afterEach(() => void vi.restoreAllMocks());

it("starts with a part of a configuration, logs to standard error, and stops when a client asks", async () => {
  const written = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const agent = await Agent.start({ config: { bind: "127.0.0.1:0", rpcAddress: "127.0.0.1:0" } });
  await agent.startRpc("");
  await using client = await connectRpc({ address: `127.0.0.1:${agent.rpcPort}` });

  const members = await client.members();
  await client.leave();
  await agent.serf.closed;

  expect(members.map(({ name }) => name)).toEqual([hostname()]);
  expect(written.mock.calls.join()).toContain("[INFO] agent: Serf agent starting");
});

it("names a log level that does not exist", async () => {
  const start = Agent.start({ config: { bind: "127.0.0.1:0", logLevel: "loud" } });

  await expect(start).rejects.toThrow('config.logLevel is "loud": give ');
});
