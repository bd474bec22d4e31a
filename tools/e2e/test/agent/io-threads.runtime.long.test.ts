/** The agent's pool of I/O threads, which a stalled data disk must not use up. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connectRpc } from "@x/agent/rpc-client";
import { freePort, until } from "@x/test-support";
import { describe, expect, it, onTestFinished } from "vitest";
import { ourCommand, programOnPath } from "@x/test-support/programs";
import { cleanEnvironment } from "@x/test-support/running-program";

const keyOf = (byte: number): string => Buffer.alloc(16, byte).toString("base64");

/**
 * Starts an agent in a new directory, where it logs to the file `log`.
 *
 * @param wrapper - the start of a command line, which runs the agent.
 */
async function start(flags: string, { wrapper = "", threadCount = "" } = {}) {
  const cwd = mkdtempSync(join(tmpdir(), "io-threads-"));
  writeFileSync(join(cwd, "keyring"), JSON.stringify([keyOf(1)]));
  const address = `127.0.0.1:${await freePort()}`;
  const script = `exec ${wrapper} "$0" agent -node=a -bind=127.0.0.1:${await freePort()} -rpc-addr=${address} -keyring-file=keyring ${flags} >log`;
  const env = { ...cleanEnvironment(), UV_THREADPOOL_SIZE: threadCount || undefined };
  const options = { cwd, env, detached: true, stdio: "ignore" } as const;
  const shell = spawn("sh", ["-c", script, ourCommand()], options);
  const exited = once(shell, "exit");
  onTestFinished(async () => {
    process.kill(-(shell.pid ?? NaN), "SIGKILL");
    await exited;
    rmSync(cwd, { recursive: true, maxRetries: 5 });
  });
  const read = (name: string): string =>
    existsSync(join(cwd, name)) ? readFileSync(join(cwd, name), "utf8") : "";
  await until("the agent has started", () => read("log").includes("Log data will now stream in"));
  return { address, cwd, read };
}

describe.runIf(process.platform === "linux")("the agent's I/O threads", () => {
  it.each(["", "3"])("are set in a handler only by the operator: %j", async (threadCount) => {
    const handler = `'-event-handler=member-join=echo "[$UV_THREADPOOL_SIZE]" > seen'`;

    const { read } = await start(handler, { threadCount });

    await until("the handler has run", () => read("seen") !== "");
    expect(read("seen")).toBe(`[${threadCount}]\n`);
  });

  it.runIf(programOnPath("strace"))("keep the log going while two writes are stalled", async () => {
    const stall =
      "strace -f --seccomp-bpf -o trace -e trace=fsync -e inject=fsync:delay_enter=600s";
    // Bun takes this variable for the number of cores, which would decide the size of its pool.
    const wrapper = `env GOMAXPROCS=2 ${stall}`;
    const { address, cwd, read } = await start("-tags-file=tags -log-level=debug", { wrapper });
    const connect = async () => {
      const client = await connectRpc({ address });
      onTestFinished(() => client.close());
      return client;
    };
    const [tagsClient, keysClient, client] = [await connect(), await connect(), await connect()];
    const writes = [tagsClient.updateTags({ set: { zone: "a" } }), keysClient.installKey(keyOf(2))];
    // These calls fail when their clients close.
    void Promise.allSettled(writes);
    await until("both writes are stalled", () => read("trace").match(/fsync\(/g)?.length === 2);

    await client.userEvent("deploy", "", { coalesce: false });

    await until("the event is logged", () => read("log").includes("deploy"));
    expect(readdirSync(cwd).filter((name) => name.endsWith(".tmp"))).toHaveLength(2);
  });
});
