/**
 * Checks that command-line arguments that are not valid UTF-8 are preserved byte for byte in tags,
 * payloads and query responses, across CLI and agent implementations.
 */
import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { waitTimeoutMs, until } from "@x/test-support";
import { afterAll, describe, expect, it } from "vitest";
import { AgentGroup } from "@x/test-support/agent-process";
import { ourProgram, type Program, referenceProgram } from "@x/test-support/programs";

const ours = ourProgram();
const reference = referenceProgram() ?? ours;
const directory = mkdtempSync(join(tmpdir(), "typed-bytes-"));
const agents = new AgentGroup();
afterAll(async () => {
  await agents.close();
  rmSync(directory, { recursive: true, force: true });
});

/** `é` in Latin-1. Node cannot pass this raw byte as an argument, so the test uses a shell. */
const accent = "\xe9";

/**
 * Runs a command through a shell, passing each `é` in `words` as one Latin-1 byte. Returns the
 * output decoded as Latin-1.
 */
function typed(program: Program, rpc: string, words: readonly string[]): Promise<string> {
  const quoted = words.map((word) => `"$(printf -- '${word.replaceAll(accent, "\\351")}')"`);
  const command = [program.executable, ...program.words].map((word) => `'${word}'`).join(" ");
  return new Promise((resolve, reject) => {
    const options = { encoding: "latin1", env: { ...process.env, SERF_RPC_ADDR: rpc } } as const;
    execFile("sh", ["-c", `exec ${command} ${quoted.join(" ")}`], options, (error, stdout) =>
      error === null ? resolve(stdout) : reject(error),
    );
  });
}

describe.skipIf(process.platform !== "linux")("bytes that are not valid UTF-8", () => {
  it.each([
    ["ours", "ours", ours, ours],
    ["ours", "HashiCorp", ours, reference],
    ["HashiCorp", "ours", reference, ours],
  ])(
    "are preserved in payloads, tags and responses (CLI: %s, agent: %s)",
    async (_cli, _agent, program, agentProgram) => {
      const received = join(directory, `${program.name}-${agentProgram.name}`);
      const flags = [`-event-handler=user:x=cat > ${received}`, "-event-handler=query:q=cat"];
      const agent = await agents.start(agentProgram, { node: "a", flags });

      await typed(program, agent.rpc, ["event", "-coalesce=false", "x", `caf${accent}`]);
      await typed(program, agent.rpc, ["tags", "-set", `drink=caf${accent}`]);
      const members = await typed(program, agent.rpc, ["members"]);
      const responses = await typed(program, agent.rpc, ["query", "-timeout=1s", "q", accent]);

      expect(members).toContain(`drink=caf${accent}\n`);
      expect(responses).toContain(`Response from 'a': ${accent}\n`);
      await until(
        "the handler's file",
        () => existsSync(received) && readFileSync(received).length > 0,
      );
      expect(readFileSync(received, "latin1").trimEnd()).toBe(`caf${accent}`);
    },
    2 * waitTimeoutMs,
  );
});
