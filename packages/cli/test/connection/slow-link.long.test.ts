/** A large response that arrives slowly is no sign of a hung agent. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { freePort } from "@x/test-support";
import { afterAll, describe, it } from "vitest";
import { RunningAgents } from "../../../agent/test/support/running-agents.ts";
import { runCli } from "../../src/main.ts";
import { FakeTerminal } from "../support/fake-terminal.ts";

const PADDING = "x".repeat(400);
/** Longer than the time after which a silent agent counts as hung. */
const TRANSFER_MS = 13_000;

const agents = new RunningAgents();
afterAll(() => agents.close());

/**
 * Starts a proxy that spreads each response with the padding over `TRANSFER_MS`.
 *
 * @param gapMs - the time between two pieces of such a response.
 */
async function startSlowLink(agentPort: number, gapMs: number) {
  let slowCount = 0;
  const forward = async (agent: Socket, client: Socket): Promise<void> => {
    for await (const bytes of agent as AsyncIterable<Buffer>) {
      const isSlow = bytes.includes(PADDING);
      slowCount += Number(isSlow);
      const step = isSlow ? Math.floor((bytes.length * gapMs) / TRANSFER_MS) : bytes.length;
      for (let start = 0; start < bytes.length; start += step) {
        if (start > 0) await delay(gapMs);
        client.write(bytes.subarray(start, start + step));
      }
    }
    client.end();
  };
  const server = createServer({ noDelay: true, allowHalfOpen: true }, (client) => {
    const agent = connect(agentPort, "127.0.0.1");
    client.on("error", () => agent.destroy()).pipe(agent);
    forward(agent, client).catch(() => client.destroy());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    slowCount: () => slowCount,
    [Symbol.dispose]: () => void server.close(),
  };
}

describe.concurrent.for([200, 4_000])("with %i ms between the pieces of a response", (gapMs) => {
  it.for(["services", "services web", "top", "versions", "reachability"])(
    "serf %s succeeds",
    async (line, { expect }) => {
      const port = await freePort();
      const tags = { padding: PADDING, "service.web": "80" };
      const { agent } = await agents.start("a", { rpcAddress: `127.0.0.1:${port}`, tags });
      await agent.startRpc("");
      using link = await startSlowLink(port, gapMs);
      const terminal = new FakeTerminal({ environment: { SERF_RPC_ADDR: link.address } });

      const exitCode = await runCli(line.split(" "), terminal);

      expect(exitCode, terminal.stdout + terminal.stderr).toBe(0);
      expect(link.slowCount()).toBeGreaterThan(0);
    },
  );
});
