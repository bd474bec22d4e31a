/**
 * Checks that OS errors and failing background tasks do not stop an agent. Needs Linux and root.
 */
import { execFileSync } from "node:child_process";
import { chmodSync, copyFileSync, cpSync, mkdtempSync, readFileSync } from "node:fs";
import { rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connectRpc, type RpcClient } from "@x/agent/rpc-client";
import { until } from "@x/test-support";
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { AgentGroup } from "@x/test-support/agent-process";
import {
  ourBinary,
  ourProgram,
  ourProgramWithPreload,
  type Program,
} from "@x/test-support/programs";
import { RunningProgram } from "@x/test-support/running-program";

const cliDirectory = join(import.meta.dirname, "../../../../apps/cli");
const KEY = "T9jncgl9mbLus+baTTa7q7nPSUrXwbDi2dhbtqir37s=";
const ours = ourProgram();
const agents = new AgentGroup();
let directory = "";

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "serf-side-faults-"));
});
afterEach(async () => {
  await agents.close();
  rmSync(directory, { recursive: true });
});

/** Copies the program into a temporary installation. */
function install(): Program {
  const binary = ourBinary();
  if (binary !== undefined) {
    cpSync(binary, join(directory, "serf", "serf"));
    return { ...ours, executable: join(directory, "serf", "serf") };
  }
  for (const part of ["bin", "dist/bundle"]) {
    cpSync(join(cliDirectory, part), join(directory, "serf", part), { recursive: true });
  }
  return { ...ours, words: [join(directory, "serf", "bin", "serf.js")] };
}

/** Returns a `Program` that runs as the user `nobody`, from a copy that this user can execute. */
function asNobody(): Program {
  const { executable, words } = install();
  const copy = join(directory, "executable");
  copyFileSync(executable, copy);
  chmodSync(directory, 0o755);
  const userFlags = ["--reuid=65534", "--regid=65534", "--clear-groups"];
  return { name: "ours", executable: "setpriv", words: [...userFlags, copy, ...words] };
}

/** Sends a query whose tag filter requires the regex engine. Returns the members that ack it. */
async function filteredAcks(client: RpcClient): Promise<readonly string[]> {
  const names: string[] = [];
  const query = { name: "_serf_ping", ack: true, filterTags: { role: "^w.b$" } };
  for await (const { from } of client.query(query)) names.push(from);
  return names;
}

describe.runIf(process.platform === "linux" && process.getuid?.() === 0)("an agent", () => {
  it("survives file descriptor exhaustion while its background tasks are running", async () => {
    const path = join(directory, "rpc");
    // Use a network namespace, because mDNS has a fixed port.
    const script = 'ip link set lo up && ulimit -n 64 && exec "$@"';
    const serf = ["-n", "sh", "-c", script, "sh", ours.executable, ...ours.words];
    const member = ["-node=a", "-bind=127.0.0.1", `-rpc-addr=unix:${path}`, "-tag=role=web"];
    const jobs = ["-discover=x", "-event-handler=user=true", `-snapshot=${directory}/snapshot`];
    const agent = new RunningProgram("unshare", [
      ...serf,
      "agent",
      "-log-level=debug",
      ...member,
      ...jobs,
    ]);
    onTestFinished(async () => void (await agent.kill()));
    await agent.sees("Log data will now stream in");
    await using client = await connectRpc({ address: `unix:${path}` });

    const call = () => connect(path).on("error", () => {});
    const sockets = Array.from({ length: 80 }, call);
    // Keep opening connections to use up any descriptors that background tasks release.
    const latecomers = setInterval(() => sockets.push(call()), 50);
    onTestFinished(() => clearInterval(latecomers));
    // On Bun, collecting these metrics does not fail without descriptors.
    if (ours.executable === process.execPath) {
      await agent.sees("Failed to collect process metrics: too many open files");
    }
    await agent.sees(/mDNS over ipv4: .*(uv_interface_addresses|getifaddrs)/);
    agent.signal("SIGUSR1");
    await client.userEvent("deploy", "", { coalesce: false });
    await agent.sees("Error invoking script 'true'");
    expect(await filteredAcks(client)).toEqual(["a"]);
    clearInterval(latecomers);
    for (const socket of sockets) socket.destroy();

    await until("a new client is served", () =>
      connectRpc({ address: `unix:${path}` }).then(
        (late) => late.close().then(() => true),
        () => false,
      ),
    );
    expect(agent.output).not.toContain("A background task failed");
  });

  it("logs uncaught exceptions and unhandled rejections, and keeps running", async () => {
    const job = join(directory, "job.cjs");
    writeFileSync(
      job,
      `process.on("SIGUSR2", () => { Promise.reject(new Error("rejected")); throw new Error("thrown"); });`,
    );
    const agent = await agents.start(ourProgramWithPreload(job), { node: "a" });

    agent.signal("SIGUSR2");

    await agent.sees(/\[ERR\] agent: A background task failed.*Error: thrown/);
    await agent.sees(/\[ERR\] agent: A background task failed.*Error: rejected/);
    expect(await agent.members()).toEqual(new Map([["a", "alive"]]));
    agent.signal("SIGTERM");
    await agent.ends();
    expect(agent.output.match(/A background task failed/g)).toHaveLength(2);
  });

  it("does not print its key when it crashes in native code", async () => {
    const program = {
      ...ours,
      executable: "prlimit",
      words: ["--core=0", ours.executable, ...ours.words],
    };
    // Bun's crash report truncates the command line, so the key comes first.
    const agent = RunningProgram.serf(program, [
      "agent",
      `-encrypt=${KEY}`,
      "-bind=127.0.0.1:0",
      "-rpc-addr=127.0.0.1:0",
    ]);
    onTestFinished(async () => void (await agent.kill()));
    await agent.sees("Log data will now stream in");

    agent.signal("SIGSEGV");
    await agent.ends();

    expect(agent.output.includes("Args:")).toBe(ourBinary() !== undefined);
    expect(agent.output).not.toContain("-encrypt");
  });

  it("evaluates its first regex filter even after an upgrade has removed the installed files", async () => {
    const agent = await agents.start(install(), { node: "a", flags: ["-tag=role=web"] });
    await using client = await connectRpc({ address: agent.rpc });

    rmSync(join(directory, "serf"), { recursive: true });

    expect(await filteredAcks(client)).toEqual(["a"]);
  });

  describe("that no longer runs as root", () => {
    const env = { STATE_DIRECTORY: "/var/lib/serf", RUNTIME_DIRECTORY: "/run/serf" };

    it("warns at startup if the keyring and tags files are not writable", async () => {
      writeFileSync(join(directory, "keyring"), JSON.stringify([KEY]));
      const flags = [`-keyring-file=${directory}/keyring`, `-tags-file=${directory}/tags`];

      const agent = await agents.start(asNobody(), { node: "a", flags, env });

      await agent.sees(/keyring file .* \(permission denied\).* Move the file to \/var\/lib\/serf/);
      await agent.sees("so the next change of tags will fail");
    });

    it.each([
      ["-snapshot=", "Move the file to /var/lib/serf"],
      ["-rpc-addr=unix:", "This service can use unix:/run/serf/serf.sock"],
    ])("suggests a writable path for %s", async (flag, advice) => {
      const flags = [`${flag}${directory}/file`];

      const agent = await agents.launch(asNobody(), { node: "a", flags, env });

      expect(await agent.ends()).toBe(1);
      expect(agent.output).toContain(advice);
    });
  });

  it("hides its key when an ordinary user runs it with file capabilities", async () => {
    const program = asNobody();
    execFileSync("setcap", ["cap_net_bind_service=+ep", join(directory, "executable")]);

    const agent = await agents.start(program, { node: "a", flags: [`-encrypt=${KEY}`] });

    expect(readFileSync(`/proc/${agent.pid}/cmdline`, "utf8")).toContain("-encrypt=***");
  });
});
