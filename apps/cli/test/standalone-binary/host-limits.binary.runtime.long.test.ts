/** Tests the standalone binary on hosts that limit committed memory or tasks. It needs root. */
import { execFile, spawn } from "node:child_process";
import { chmodSync, copyFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, it, onTestFinished } from "vitest";
import { AgentProcess } from "@x/test-support/agent-process";
import { ourCommand, ourProgram, type Program } from "@x/test-support/programs";
import { RESERVATION_LIMITS } from "../../src/standalone-binary/strict-overcommit.ts";

const KEY = "MDEyMzQ1Njc4OWFiY2RlZg==";
const SHAPES = "BUN_JSC_structureHeapSizeInKB";
const [HEURISTIC, STRICT] = [0, 2];
const isRoot = process.platform === "linux" && process.getuid?.() === 0;

function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "serf-host-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

/**
 * Returns a program that runs `script` where `vm.overcommit_memory` appears to be `mode`. The script
 * gets the binary as `$0`, followed by the program's arguments.
 */
function withOvercommit(mode: number, script = 'exec "$0" "$@"', binary = ourCommand()): Program {
  const setting = join(temporaryDirectory(), "setting");
  writeFileSync(setting, `${mode}\n`);
  const mount = `mount --bind '${setting}' /proc/sys/vm/overcommit_memory`;
  const words = ["--mount", "bash", "-ec", `${mount}; ${script}`, binary];
  return { name: "ours", executable: "unshare", words };
}

async function startAgent(
  program: Program,
  flags: readonly string[] = [],
  env: Record<string, string> = {},
): Promise<AgentProcess> {
  const agent = await AgentProcess.launch(program, { node: "a", flags, env });
  onTestFinished(async () => void (await agent.kill()));
  await agent.sees("Log data will now stream in");
  return agent;
}

function initialEnvironment({ pid }: AgentProcess): readonly string[] {
  return readFileSync(`/proc/${pid}/environ`, "latin1").split("\0");
}

/** Returns the size of the largest private writable mapping, which strict overcommit charges. */
function largestMappingMib({ pid }: AgentProcess): number {
  const mappings = readFileSync(`/proc/${pid}/maps`, "latin1").matchAll(/^(\w+)-(\w+) .w.p/gm);
  const sizes = Array.from(mappings, ([, start, end]) => BigInt(`0x${end}`) - BigInt(`0x${start}`));
  return Math.max(...sizes.map((size) => Number(size >> 20n)));
}

describe.runIf(isRoot)("with strict overcommit, the binary", () => {
  it("limits its reservations, and keeps its PID, its name and its signals", async () => {
    const link = join(temporaryDirectory(), "linked-serf");
    symlinkSync(ourCommand(), link);
    const agent = await startAgent(withOvercommit(STRICT, undefined, link), [`-encrypt=${KEY}`]);

    for (const limit of Object.entries(RESERVATION_LIMITS))
      expect(initialEnvironment(agent)).toContain(limit.join("="));
    // The allocator still maps 1 GiB here, because the kernel does overcommit.
    expect(largestMappingMib(agent)).toBeLessThan(2_048);
    expect(readFileSync(`/proc/${agent.pid}/cmdline`, "utf8")).toContain("-encrypt=***");
    expect(readFileSync(`/proc/${agent.pid}/comm`, "utf8")).toBe("linked-serf\n");
    expect(agent.output).not.toMatch(/warning/i);
    agent.signal("SIGHUP");
    await agent.sees("Reloading configuration");
    expect(await agent.kill("SIGINT")).toBe(0);
  });

  it("keeps its standard input and inherited descriptors, and passes none on", async () => {
    const script = `exec "$0" "$@" -config-file=<(echo '{"tags":{"from":"pipe"}}') <<<${KEY}`;
    const handler = "-event-handler=query:fds=test -e /proc/$$/fd/63 || echo closed";
    const agent = await startAgent(withOvercommit(STRICT, script), ["-encrypt=-", handler]);

    expect(agent.output).toContain("Encrypted: true");
    expect((await agent.command(ourProgram(), ["members"])).stdout).toContain("from=pipe");
    expect((await agent.command(ourProgram(), ["query", "fds"])).stdout).toContain("closed");
  });

  it("keeps arguments and variables that are empty or not valid UTF-8", async () => {
    const script = String.raw`RAW=$'\xfe' exec "$0" "$@" -role '' -tag $'raw=a\xff b'`;
    const agent = await startAgent(withOvercommit(STRICT, script));

    const commandLine = readFileSync(`/proc/${agent.pid}/cmdline`, "latin1").split("\0");
    expect(commandLine.slice(-5)).toEqual(["-role", "", "-tag", "raw=a\xff b", ""]);
    expect(initialEnvironment(agent)).toContain("RAW=\xfe");
  });

  it("keeps a size that the operator has chosen", async () => {
    const agent = await startAgent(withOvercommit(STRICT), [], { [SHAPES]: "524288" });

    expect(initialEnvironment(agent).filter((each) => each.startsWith(SHAPES))).toEqual([
      `${SHAPES}=524288`,
    ]);
  });

  it("carries on if it cannot execute itself again", async () => {
    const copy = join(temporaryDirectory(), "serf");
    copyFileSync(ourCommand(), copy);
    const script = 'exec 9<"$0"; rm "$0"; exec /dev/fd/9 "$@"';
    const { executable, words } = withOvercommit(STRICT, script, copy);

    const { stdout, stderr } = await promisify(execFile)(executable, [...words, "version"]);

    expect({ stdout, stderr }).toEqual({
      stdout: expect.stringContaining("Agent Protocol"),
      stderr: "",
    });
  });
});

describe.runIf(isRoot)("without strict overcommit, the binary", () => {
  it("does not execute itself again", async () => {
    const agent = await startAgent(withOvercommit(HEURISTIC));

    expect(initialEnvironment(agent).join()).not.toContain(SHAPES);
  });

  it("does not pass the limits of the packages on to handlers", async () => {
    const handler = `-event-handler=query:limit=echo "[$${SHAPES}]"`;
    const agent = await startAgent(withOvercommit(HEURISTIC), [handler], RESERVATION_LIMITS);

    expect(largestMappingMib(agent)).toBeLessThan(2_048);
    expect((await agent.command(ourProgram(), ["query", "limit"])).stdout).toContain("'a': []");
  });
});

describe.runIf(isRoot)("when other processes have used up the task limit, the agent", () => {
  it("survives its first file operation", async () => {
    const directory = temporaryDirectory();
    const [binary, config] = [join(directory, "serf"), join(directory, "agent.json")];
    copyFileSync(ourCommand(), binary);
    writeFileSync(config, "{}");
    for (const path of [directory, binary, config]) chmodSync(path, 0o755);
    // The limit does not apply to root.
    const uid = 40_000 + (process.pid % 20_000);
    const asUser = [`--reuid=${uid}`, `--regid=${uid}`, "--clear-groups"];
    const taskLimit = 128;
    const words = [...asUser, "prlimit", `--nproc=${taskLimit}`, "--core=0", binary];
    const agent = await startAgent({ name: "ours", executable: "setpriv", words }, [
      `-config-file=${config}`,
    ]);
    expect(readdirSync(`/proc/${agent.pid}/task`).length).toBeLessThan(taskLimit);
    for (let count = 0; count < taskLimit; count += 1) {
      const other = spawn("sleep", ["600"], { uid, gid: uid, stdio: "ignore" });
      onTestFinished(() => void other.kill());
    }

    const reload = await agent.command(ourProgram(), ["reload"]);

    expect(reload).toMatchObject({ exitCode: 0 });
    await agent.lists({ a: "alive" });
  });
});
