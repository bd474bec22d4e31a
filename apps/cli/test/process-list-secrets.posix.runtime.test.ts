import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { afterEach, describe, expect, it, vi } from "vitest";
import { ourProgram } from "@x/test-support/programs";

const secret = "MDEyMzQ1Njc4OWFiY2RlZg==";

describe("process lists do not show", () => {
  let program: ChildProcess | undefined;
  afterEach(() => program?.kill("SIGKILL"));

  function start(words: readonly string[]): ChildProcess {
    const ours = ourProgram();
    program = spawn(ours.executable, [...ours.words, ...words], {
      stdio: ["ignore", "pipe", "ignore"],
    });
    return program;
  }

  async function isHidden({ pid }: ChildProcess): Promise<void> {
    // On Linux, read /proc directly, because slim container images have no `ps`.
    const shown = (): string =>
      process.platform === "linux"
        ? readFileSync(`/proc/${pid}/cmdline`, "utf8")
        : execFileSync("ps", ["-o", "args=", "-p", String(pid)], { encoding: "utf8" });
    await vi.waitFor(() => expect(shown()).not.toContain(secret), { timeout: 20_000 });
  }

  it.each([
    ["the token of a command", ["members", `-rpc-auth=${secret}`]],
    ["a key that is installed", ["keys", "-install", secret]],
    ["a key that is removed", ["keys", `-remove=${secret}`]],
  ])("%s", async (_, words) => {
    // This fake agent never responds, which keeps the command running.
    const agent = createServer().listen(0, "127.0.0.1");
    await once(agent, "listening");
    const { port } = agent.address() as AddressInfo;
    try {
      const command = start([...words, `-rpc-addr=127.0.0.1:${port}`]);
      await once(agent, "connection");

      await isHidden(command);
    } finally {
      agent.close();
    }
  });

  it("the agent's encryption key", async () => {
    const agent = start([
      "agent",
      `-encrypt=${secret}`,
      "-bind=127.0.0.1:",
      "-rpc-addr=127.0.0.1:0",
    ]);
    let output = "";
    agent.stdout?.on("data", (text: Buffer) => (output += text.toString()));
    await vi.waitFor(() => expect(output).toContain("Encrypted: true"), { timeout: 20_000 });

    await isHidden(agent);
  });
});
