import { describe, expect, it, onTestFinished } from "vitest";
import { Agent } from "../../src/agent.ts";
import { readServices, RemoteChecks } from "../../src/compat/checks.ts";

/** Runs a script check against a new agent, and returns the line that logs its first result. */
async function firstResult(script: string, authKey: string | null | undefined): Promise<string> {
  const agent = await Agent.start({
    config: { bind: "127.0.0.1:0", rpcAddress: "127.0.0.1:0" },
    log: { debug() {}, info() {}, warn() {}, error() {} },
  });
  onTestFinished(() => agent.close());
  await agent.startRpc(authKey ?? "");
  const check = { script, interval: "1h", timeout: "1m" };
  const stop = new AbortController();
  let result = "";
  await new RemoteChecks(readServices([{ name: "web", port: 80, check }]), {
    address: agent.rpcAddress ?? "",
    authKey: authKey as string,
    log(_, text) {
      if (!text.startsWith("Service web is")) return;
      result ||= text;
      stop.abort();
    },
  }).run(stop.signal);
  return result;
}

describe.skipIf(process.platform === "win32")("RemoteChecks", () => {
  it.each([undefined, null, ""])("runs a script if authKey is %j", async (authKey) => {
    expect(await firstResult("true", authKey)).toContain("is passing");
  });

  it("masks the token in a script's output", async () => {
    const line = await firstResult('echo "<$SERF_SELF_RPC_AUTH>"; exit 2', "0123456789abcdef");

    expect(line).toContain(`<${"*".repeat(16)}>`);
  });
});
