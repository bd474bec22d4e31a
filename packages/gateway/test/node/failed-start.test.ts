/** Whichever step of a start fails, everything that the earlier steps opened is closed. */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Agent, AgentLog } from "@x/agent";
import { startNode } from "@x/gateway/node";
import { freePort } from "@x/test-support";
import { expect, it, onTestFinished } from "vitest";

async function setUp(rpcHost = "127.0.0.1") {
  const directory = mkdtempSync(join(tmpdir(), "failed-start-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true, maxRetries: 3 }));
  const config = {
    bind: `127.0.0.1:${await freePort()}`,
    rpcAddress: `${rpcHost}:${await freePort()}`,
    snapshotPath: join(directory, "snapshot"),
    encryptKey: "5K9OtfP7efFrNKe5WCQvXvnaXJ5cWP0SvXiwe0kkjM4=",
    encryptVerifyIncoming: false,
  };
  return { directory, config };
}

/** Creates a log that injects a failure into the step that writes `line`. */
function logFailingAt(line?: string): AgentLog {
  const now = (): Date => new Date(0);
  const log = new AgentLog({ level: "INFO", format: "text", writeTerminal() {}, now });
  // A sink cannot inject the failure, because the log catches the errors of its sinks.
  log.log = (_level, _component, text) => {
    if (line !== undefined && String(text).includes(line)) throw new Error("injected failure");
  };
  return log;
}

it.each([
  ["startNode", startNode],
  ["Agent.start", Agent.start.bind(Agent)],
])("%s rejects a mistyped handler before it opens anything", async (_, start) => {
  const { directory, config } = await setUp();
  const startWith = (handler: string) =>
    start({ config: { ...config, eventHandlers: [handler] }, log: logFailingAt() });

  await expect(startWith("member-faild=true")).rejects.toMatchObject({
    name: "InvalidHandlerError",
    message: "Invalid event script: Event 'member-faild' invoking 'true'",
  });

  expect(readdirSync(directory)).toEqual([]);
  await (await startWith("member-failed=true")).close();
});

it.each([
  ["the member has started", "Unencrypted messages are accepted", "127.0.0.1"],
  ["the agent has been created", "is corrupt", "127.0.0.1"],
  ["the RPC server has started", "without a token", "0.0.0.0"],
])("frees the ports if a start fails after %s", async (_, line, rpcHost) => {
  const { config } = await setUp(rpcHost);
  writeFileSync(`${config.snapshotPath}.instances`, "{");

  await expect(startNode({ config, log: logFailingAt(line) })).rejects.toThrow("injected failure");

  await using node = await startNode({ config, log: logFailingAt() });
  expect(node.rpcAddress).toBe(config.rpcAddress);
});
