/**
 * What a person types need not be valid UTF-8: a word copied from an older file has other bytes.
 * Names, tags, payloads and answers keep them, in every pairing of command line and agent.
 */
import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { waitTimeoutMs, until } from "@x/test-support";
import { afterAll, describe, expect, it } from "vitest";
import { AgentGroup } from "../src/agent-process.ts";
import { ourProgram, type Program, referenceProgram } from "../src/programs.ts";

const ours = ourProgram();
const reference = referenceProgram() ?? ours;
const folder = mkdtempSync(join(tmpdir(), "typed-bytes-"));
const agents = new AgentGroup();
afterAll(async () => {
  await agents.close();
  rmSync(folder, { recursive: true, force: true });
});

/** `é` as older encodings have it; Node cannot pass it to a process, a shell can. */
const accent = "\xe9";

/** Runs a command whose words hold the accent as one byte. @returns what it printed, byte by byte. */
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
    ["ours", "the reference's", ours, reference],
    ["the reference's", "ours", reference, ours],
  ])(
    "reach handlers, tags and answers from %s command line through %s agent",
    async (_cli, _agent, program, agentProgram) => {
      const received = join(folder, `${program.name}-${agentProgram.name}`);
      const flags = [`-event-handler=user:x=cat > ${received}`, "-event-handler=query:q=cat"];
      const agent = await agents.start(agentProgram, { node: "a", flags });

      await typed(program, agent.rpc, ["event", "-coalesce=false", "x", `caf${accent}`]);
      await typed(program, agent.rpc, ["tags", "-set", `drink=caf${accent}`]);
      const members = await typed(program, agent.rpc, ["members"]);
      const answers = await typed(program, agent.rpc, ["query", "-timeout=1s", "q", accent]);

      expect(members).toContain(`drink=caf${accent}\n`);
      expect(answers).toContain(`Response from 'a': ${accent}\n`);
      await until(
        "the handler's file",
        () => existsSync(received) && readFileSync(received).length > 0,
      );
      expect(readFileSync(received, "latin1").trimEnd()).toBe(`caf${accent}`);
    },
    2 * waitTimeoutMs,
  );
});
