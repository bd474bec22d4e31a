import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, until } from "@x/test-support";
import { expect, it, onTestFinished } from "vitest";
import { runCommand } from "@x/test-support/agent-process";
import { ourCommand, ourProgram, programOnPath } from "@x/test-support/programs";
import { cleanEnvironment } from "@x/test-support/running-program";

it.runIf(programOnPath("strace"))(
  "the agent syncs its snapshot before it starts a user event's handler, and only then",
  async () => {
    const cwd = mkdtempSync(join(tmpdir(), "snapshot-sync-"));
    const rpc = `-rpc-addr=127.0.0.1:${await freePort()}`;
    const tracing = "-f -y -s 4096 -o trace -e trace=fdatasync,execve".split(" ");
    const agent = [ourCommand(), "agent", `-bind=127.0.0.1:${await freePort()}`, rpc];
    const handlers = ["-event-handler=user:reset=: on-reset", "-event-handler=query=echo on-query"];
    const words = [...tracing, ...agent, "-snapshot=snapshot", ...handlers];
    const options = { cwd, env: cleanEnvironment(), detached: true, stdio: "ignore" } as const;
    const tracer = spawn("strace", words, options);
    const exited = once(tracer, "exit");
    onTestFinished(async () => {
      process.kill(-(tracer.pid ?? NaN), "SIGKILL");
      await exited;
      rmSync(cwd, { recursive: true, maxRetries: 5 });
    });
    const serf = (name: string, ...rest: string[]) =>
      runCommand(ourProgram(), [name, rpc, ...rest]);
    await until("the agent responds", async () => (await serf("members")).exitCode === 0);
    const startLength = readFileSync(join(cwd, "trace"), "utf8").length;
    const steps = (): string[] =>
      readFileSync(join(cwd, "trace"), "utf8")
        .slice(startLength)
        .match(/fdatasync(?=.*\/snapshot>)|on-\w+(?!.*on-)/g) ?? [];

    await serf("event", "-coalesce=false", "unhandled");
    await serf("query", "-timeout=30s", "status");
    await serf("event", "-coalesce=false", "reset");

    await until("the handler has started", () => steps().includes("on-reset"));
    // A shell can execute its script in several steps.
    expect(
      steps().filter((step, index, all) => step !== all[index - 1] || step === "fdatasync"),
    ).toEqual(["on-query", "fdatasync", "on-reset"]);
  },
);
