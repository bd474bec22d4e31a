/** Events dropped for a slow consumer must be logged and counted in `serf.lost_events`. */
import { until } from "@x/test-support";
import { expect, it, onTestFinished } from "vitest";
import { Agent } from "../../src/agent.ts";
import { defaultAgentConfig } from "../../src/config/config-keys.ts";
import { HANDLER_QUEUE_LIMIT } from "../../src/handler/script-queue.ts";
import { AgentLog } from "../../src/log/agent-log.ts";
import { Metrics } from "../../src/telemetry/metrics.ts";
import { RawRpcClient } from "../support/raw-rpc-client.ts";

async function start(eventHandlers: readonly string[]) {
  const metrics = new Metrics(() => Date.now(), "host");
  const now = (): Date => new Date(0);
  const log = new AgentLog({ level: "WARN", format: "text", writeTerminal: () => {}, now });
  const lines: string[] = [];
  log.ring.subscribe(({ line }) => void lines.push(line));
  const agent = await Agent.start({
    config: {
      ...defaultAgentConfig,
      rpcAddress: "127.0.0.1:0",
      userEventSizeLimit: 9_216,
      eventHandlers,
    },
    network: { bind: { address: "127.0.0.1", port: 0 } },
    log,
    metrics,
    onShutdownRequest: () => {},
  });
  onTestFinished(() => {
    agent.abandonHandlers();
    return agent.close();
  });
  const lostCount = (): number =>
    metrics.snapshot().counters.find(({ name }) => name.endsWith("serf.lost_events"))?.sum ?? 0;
  const send = (count: number, bytes: number): void => {
    for (let sent = 0; sent < count; sent += 1) agent.serf.userEvent("e", new Uint8Array(bytes));
  };
  return { agent, lostCount, send, log: () => lines.join("\n") };
}

it("counts the events that are dropped for a slow script", async () => {
  const { log, lostCount, send } = await start(["user=sleep 20"]);

  // The first event starts the script and the next events fill its queue, so the last 7 are
  // dropped.
  send(1 + HANDLER_QUEUE_LIMIT + 7, 0);

  await until("all were delivered", () => lostCount() >= 7);
  expect(lostCount()).toBe(7);
  expect(log()).toContain("is too slow, dropping events");
});

it("counts the events that are dropped for a slow RPC client", async () => {
  const { agent, log, lostCount, send } = await start([]);
  await agent.startRpc("");
  const slow = await RawRpcClient.connect(agent.rpcPort ?? 0);
  onTestFinished(() => void slow.socket.destroy());
  slow.send({ Command: "handshake", Seq: 1 }, { Version: 1 });
  slow.send({ Command: "stream", Seq: 2 }, { Type: "user" });
  await slow.receive(2);
  slow.socket.pause();

  await until("something was dropped", () => {
    send(200, 9_000);
    return lostCount() > 0;
  });

  await until("it is logged", () => log().includes("Dropping event to ipc.client"));
});
