import { waitTimeoutMs } from "@x/test-support";
import { describe, expect, it, onTestFinished } from "vitest";
import { Agent } from "../../src/agent.ts";
import { connectRpc } from "../../src/rpc/client/connect-rpc.ts";

const authKey = "the-token-for-all-calls";
const servicesToken = "the-token-for-services";

async function startAgent(eventHandlers: readonly string[] = []) {
  const lines: string[] = [];
  const write = (line: string): void => void lines.push(line);
  const agent = await Agent.start({
    config: { bind: "127.0.0.1:0", rpcAddress: "127.0.0.1:0", logLevel: "DEBUG", eventHandlers },
    log: { debug: write, info: write, warn: write, error: write },
  });
  onTestFinished(() => agent.close());
  return { agent, lines };
}

describe("Agent.startRpc", () => {
  it("accepts null in place of its options", async () => {
    const { agent } = await startAgent();

    await agent.startRpc(authKey, null as never);

    await using client = await connectRpc({ address: agent.rpcAddress ?? "", authKey });
    expect(await client.members()).toHaveLength(1);
  });

  it.each([
    ["rpcAuth", ""],
    ["rpcAuth", undefined],
    ["rpcAuthFile", ""],
  ])("does not listen if %s is configured but the token is %j", async (setting, token) => {
    const config = { bind: "127.0.0.1:0", rpcAddress: "127.0.0.1:0", [setting]: authKey };
    const agent = await Agent.start({ config: { ...config, logLevel: "ERR" } });
    onTestFinished(() => agent.close());

    await expect(agent.startRpc(token as string)).rejects.toThrow(`${setting} is set`);

    expect(agent.rpcAddress).toBeUndefined();
  });

  it.skipIf(process.platform === "win32")("masks both tokens in a script's output", async () => {
    const { agent, lines } = await startAgent(["user=cat"]);
    await agent.startRpc(authKey, { servicesToken });

    agent.serf.userEvent("print", `tokens: ${authKey} ${servicesToken}`);

    const output = () => lines.find((line) => line.includes("tokens: "));
    await expect.poll(output, { timeout: waitTimeoutMs }).toBeDefined();
    expect(output()).toContain(`${"*".repeat(authKey.length)} ${"*".repeat(servicesToken.length)}`);
  });
});
