/** The agent's log on a stalled disk, in a shared pipe and with a slow reader. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { constants, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { connectRpc } from "@x/agent/rpc-client";
import { freePort, until } from "@x/test-support";
import { describe, expect, it, onTestFinished } from "vitest";
import { runCommand } from "@x/test-support/agent-process";
import { ourCommand, ourProgram, programOnPath } from "@x/test-support/programs";
import { cleanEnvironment } from "@x/test-support/running-program";

/** Each run of the handler logs 8 KiB, so these events overfill a pipe or a socket. */
const EVENT_COUNT = 70;
const FLAGS = "-log-level=debug '-event-handler=user=seq 1800; echo >> runs'";

/** Runs a shell script in a new directory. The script gets the agent's command line. */
async function start(script: (agent: string) => string) {
  const cwd = mkdtempSync(join(tmpdir(), "log-output-"));
  const address = `127.0.0.1:${await freePort()}`;
  const agent = `"$SERF" agent -node=a -bind=127.0.0.1:${await freePort()} -rpc-addr=${address} ${FLAGS}`;
  const env = cleanEnvironment({ SERF: ourCommand() });
  const shell = spawn("sh", ["-c", script(agent)], { cwd, env, detached: true });
  const exited = once(shell, "exit");
  onTestFinished(async () => {
    if (shell.exitCode === null && shell.signalCode === null)
      process.kill(-(shell.pid ?? NaN), "SIGKILL");
    await exited;
    rmSync(cwd, { recursive: true, maxRetries: 5 });
  });
  const serf = (name: string, ...rest: string[]) =>
    runCommand(ourProgram(), [name, `-rpc-addr=${address}`, ...rest]);
  await until("the agent responds", async () => (await serf("members")).exitCode === 0);
  const read = (name: string): string =>
    existsSync(join(cwd, name)) ? readFileSync(join(cwd, name), "utf8") : "";
  const handleEvents = async (): Promise<void> => {
    await using client = await connectRpc({ address });
    for (let count = 0; count < EVENT_COUNT; count += 1)
      await client.userEvent(`deploy-${count}`, "", { coalesce: false });
    await until("every handler has run", () => read("runs").length === EVENT_COUNT);
  };
  return { exited, handleEvents, read, serf, shell };
}

/** Logs to a file, and delays each write to it. The file `trace` lists those writes. */
function withSlowLog(agent: string, delay: string): string {
  const calls = "write,writev,pwrite64,pwritev,pwritev2";
  return `exec strace -f -o trace -P "$PWD/log" -e trace=${calls} -e inject=${calls}:delay_enter=${delay} ${agent} >log`;
}

const NAMES = Array.from({ length: EVENT_COUNT }, (_, count) => `deploy-${count}`);
const loggedEvents = (log: string): string[] => log.match(/(?<=user-event: )deploy-\d+/g) ?? [];

describe.skipIf(process.platform !== "linux")("the agent's log", () => {
  it.each([
    ["a socket, as of journald", (agent: string) => `exec ${agent}`],
    ["a pipe", (agent: string) => `${agent} 2>&1 | cat`],
  ])("is complete if the reader of %s is behind at the exit", async (_, script) => {
    const { handleEvents, serf, shell } = await start(script);
    // Without a listener, Node would discard the output once the process has exited.
    shell.stdout.on("readable", () => {});
    await handleEvents();

    await serf("leave");

    const log = await text(shell.stdout);
    expect(loggedEvents(log)).toEqual(NAMES);
    expect(log).toContain("shutdown complete");
  });

  it("is complete and in order in a file", async () => {
    const { exited, handleEvents, read, serf } = await start((agent) => `exec ${agent} >log 2>&1`);
    await handleEvents();

    await serf("leave");
    await exited;

    expect(loggedEvents(read("log"))).toEqual(NAMES);
    expect(read("log").match(/shutdown complete/g)).toHaveLength(1);
  });

  it("does not prevent a leave if its reader has stalled", async () => {
    const { handleEvents, read, serf } = await start(
      (agent) => `{ ${agent} 2>&1; echo $? >status; } | sleep 3600`,
    );
    await handleEvents();

    await serf("leave");

    await until("the agent has exited", () => read("status") !== "");
    expect(read("status")).toBe("0\n");
  });

  it("leaves a shared pipe blocking", async () => {
    const { handleEvents, read } = await start(
      (agent) => `{ ${agent} & echo $! >pid; wait; } 2>&1 | cat >/dev/null`,
    );
    await handleEvents();

    const modes = [1, 2].map((descriptor) => {
      const info = readFileSync(`/proc/${read("pid").trim()}/fdinfo/${descriptor}`, "utf8");
      return Number.parseInt(/^flags:\s(\d+)/m.exec(info)?.[1] ?? "", 8) & constants.O_NONBLOCK;
    });

    expect(modes).toEqual([0, 0]);
  });

  it.runIf(programOnPath("strace"))("keeps up with a slow disk by combining writes", async () => {
    const { handleEvents, read } = await start((agent) => withSlowLog(agent, "2s"));

    await handleEvents();

    await until("every event is logged", () => loggedEvents(read("log")).length === EVENT_COUNT);
    expect(read("trace").match(/write\w*\(/g)?.length).toBeLessThan(EVENT_COUNT);
  });

  it.runIf(programOnPath("strace"))("does not stop the agent if its disk stalls", async () => {
    const { read, serf } = await start((agent) => withSlowLog(agent, "600s"));

    await serf("event", "-coalesce=false", "deploy");

    await until("the handler has run", () => read("runs") !== "");
    expect([(await serf("members")).exitCode, read("log")]).toEqual([0, ""]);
  });
});
