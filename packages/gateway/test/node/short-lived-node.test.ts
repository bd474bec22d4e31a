/** Tests a node with `retryJoin` that leaves before it has joined. */
import type { AgentConfig } from "@x/agent";
import { startNode } from "@x/gateway/node";
import { startSerf } from "@x/serf/node";
import { freePort, until } from "@x/test-support";
import { expect, it, onTestFinished, vi } from "vitest";

const encryptKey = "5K9OtfP7efFrNKe5WCQvXvnaXJ5cWP0SvXiwe0kkjM4=";

async function startJob(seedPort: number, config: Partial<AgentConfig> = {}) {
  const lines: string[] = [];
  const write = (line: string): void => void lines.push(line);
  const log = { debug: write, info: write, warn: write, error: write };
  const usual = { nodeName: "job", encryptKey, bind: "127.0.0.1:0", disableRpc: true };
  const retries = { retryJoin: [`127.0.0.1:${seedPort}`], retryIntervalMs: 10 };
  const node = await startNode({ config: { ...usual, ...retries, ...config }, log });
  onTestFinished(() => node.close());
  return { node, count: (text: string) => lines.filter((line) => line.includes(text)).length };
}

async function startSeed(port: number): Promise<string[]> {
  const delivered: string[] = [];
  const seed = await startSerf({
    name: "seed",
    bind: `127.0.0.1:${port}`,
    encryptKey,
    onEvent: (event) => void (event.kind === "user" && delivered.push(event.name)),
  });
  onTestFinished(() => seed.close());
  return delivered;
}

it("hands off an event that it sends before its seeds have been looked up", async () => {
  const port = await freePort();
  const delivered = await startSeed(port);
  const { node } = await startJob(port, { broadcastTimeoutMs: 30_000 });

  node.serf.userEvent("deploy");
  await node.leave();
  await node.close();

  await expect.poll(() => delivered).toEqual(["deploy"]);
});

it("keeps retrying until it has handed off its event", async () => {
  const port = await freePort();
  const { count, node } = await startJob(port, { broadcastTimeoutMs: 30_000 });
  node.serf.userEvent("deploy");

  const leaving = node.leave();
  await until(() => count("Join failed") > 0);
  const delivered = await startSeed(port);
  await leaving;

  await expect.poll(() => delivered).toEqual(["deploy"]);
});

it("reports its event as unsent, and stays open, if the attempts run out during its leave", async () => {
  const warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  const config = { retryMaxAttempts: 1, broadcastTimeoutMs: 300 };
  const { node } = await startJob(await freePort(), config);

  node.serf.userEvent("deploy");
  await node.leave();

  expect(node.serf.state).toBe("left");
  expect(warn.mock.calls).toMatchObject([[expect.any(String), { code: "EVENTS_UNSENT" }]]);
});

it("stops retrying once it has left", async () => {
  const port = await freePort();
  const { count, node } = await startJob(port);
  await node.leave();
  const attemptCount = count("Joining cluster");

  // Another node's retries serve as the clock.
  const other = await startJob(port);
  await until(() => other.count("Joining cluster") > attemptCount + 2);

  expect(count("Joining cluster")).toBe(attemptCount);
});
