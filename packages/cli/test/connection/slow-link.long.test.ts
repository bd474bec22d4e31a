/** A large response that arrives slowly is no sign of a hung agent. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { freePort, until } from "@x/test-support";
import { afterAll, beforeAll, it } from "vitest";
import { RunningAgents } from "../../../agent/test/support/running-agents.ts";
import { runCli } from "../../src/main.ts";
import { FakeTerminal } from "../support/fake-terminal.ts";

const PADDING = "x".repeat(400);
/** Longer than the time after which a silent agent counts as hung. */
const TRANSFER_MS = 13_000;

const agents = new RunningAgents();
afterAll(() => agents.close());
let rpcPort = 0;
beforeAll(async () => {
  rpcPort = await freePort();
  const { agent, address } = await agents.start("a", { rpcAddress: `127.0.0.1:${rpcPort}` });
  await agent.startRpc("");
  // Only the lists of members and services contain the tags of a peer.
  await agents.start("b", {
    startJoin: [address],
    tags: { padding: PADDING, role: "web", port: "80" },
  });
  await until("the agents have met", () => agent.serf.members.length === 2);
});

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

it.concurrent.for([
  ["services", 200],
  ["services web", 4_000],
  ["top", 200],
  ["top", 4_000],
  ["versions", 4_000],
] as const)(
  "serf %s waits for pieces that arrive every %i ms",
  async ([line, gapMs], { expect }) => {
    using link = await startSlowLink(rpcPort, gapMs);
    const terminal = new FakeTerminal({ environment: { SERF_RPC_ADDR: link.address } });

    const exitCode = await runCli(line.split(" "), terminal);

    expect(exitCode, `${terminal.stdout}${terminal.stderr}`).toBe(0);
    expect(link.slowCount()).toBeGreaterThan(0);
  },
);
