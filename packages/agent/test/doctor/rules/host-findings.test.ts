import { type ChildProcess, spawn } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { certificateDates } from "../../../src/formats/certificate-dates.ts";
import { defaultAgentConfig } from "../../../src/config/config-keys.ts";
import { findAgentProcess } from "../../../src/doctor/collect/agent-process.ts";
import { type AgentProcess, watchHost } from "../../../src/doctor/collect/host-resources.ts";
import type { ObservedMember } from "../../../src/doctor/facts/doctor-facts.ts";
import { hostFindings } from "../../../src/doctor/rules/host-findings.ts";

let directory = "";
const children: ChildProcess[] = [];
beforeEach(() => {
  directory = realpathSync(mkdtempSync(join(tmpdir(), "doctor-")));
});
afterEach(() => {
  for (const child of children.splice(0)) child.kill("SIGKILL");
  rmSync(directory, { recursive: true });
});

/** A script that listens on a TCP and a UDP port, but never reads a datagram. */
const LISTENER = `
  const udp = require("dgram").createSocket({ type: "udp4", recvBufferSize: 4096 }).bind(0, "127.0.0.1", () => {
    const tcp = require("net").createServer().listen(0, "127.0.0.1", () => {
      require("fs").writeSync(1, tcp.address().port + " " + udp.address().port);
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60000);
    });
  });`;

/** Starts the listener script with these command-line arguments. */
async function start(...words: readonly string[]) {
  const child = spawn(process.execPath, ["-e", LISTENER, ...words], {
    cwd: directory,
    stdio: ["ignore", "pipe", "inherit"],
  });
  children.push(child);
  const [ports] = (await once(child.stdout, "data")) as [Buffer];
  const [rpcPort = 0, port = 0] = ports.toString().split(" ").map(Number);
  const self: ObservedMember = { name: "a", address: "127.0.0.1", port, status: "alive", tags: {} };
  return { child, pid: child.pid, rpcPort, cluster: { self, members: [self] } };
}

async function processAt(rpcPort: number) {
  const found = await findAgentProcess(`127.0.0.1:${rpcPort}`);
  if (found === undefined) throw new Error("the process was not found");
  return found;
}

/**
 * Starts the doctor's checks of the agent's host.
 *
 * @returns a function that finishes the checks and returns their findings.
 */
async function watch(agent: AgentProcess, nowMs = Date.now()) {
  const read = await watchHost(agent);
  return async (cluster: Parameters<typeof read>[0]) => {
    const host = await read(cluster);
    return { findings: hostFindings({ ...cluster, host, nowMs }), unchecked: host.unchecked };
  };
}

describe.skipIf(process.platform !== "linux")("inspecting an agent's process", () => {
  it("finds the process only at a local address that it listens on, and ignores tunnels", async () => {
    const [agent, tunnel] = await Promise.all([start("agent"), start("ssh")]);

    expect((await findAgentProcess(`localhost:${agent.rpcPort}`))?.pid).toBe(agent.pid);
    expect(await findAgentProcess(`127.0.0.2:${agent.rpcPort}`)).toBeUndefined();
    expect(await findAgentProcess(`192.0.2.1:${agent.rpcPort}`)).toBeUndefined();
    expect(await findAgentProcess(`127.0.0.1:${tunnel.rpcPort}`)).toBeUndefined();
  });

  it("checks the paths from flags and configuration files, relative to the working directory", async () => {
    writeFileSync(join(directory, "agent.json"), '\ufeff{"tags_file": "my state/tags"}');
    const { pid, rpcPort, cluster } = await start(
      "agent",
      "-config-file=agent.json",
      "-snapshot=snapshot",
    );
    const agent = await processAt(rpcPort);

    const { findings, unchecked } = await (await watch(agent))(cluster);

    expect(unchecked).toEqual([]);
    expect(findings).toMatchObject([
      {
        problem: `The agent cannot write "${directory}/my state/tags".`,
        fix: `install -d -o ${agent.userId} '/proc/${pid}/root${directory}/my state'    # here`,
      },
    ]);
  });

  it("still checks the limits if the configuration is invalid, and says why it skips the files", async () => {
    writeFileSync(join(directory, "agent.json"), '{"tags_file": "tags",}');
    const { rpcPort, cluster } = await start("agent", "-config-file=agent.json");

    const host = await (await watchHost(await processAt(rpcPort)))(cluster);

    expect(host.openFiles?.count).toBeGreaterThan(0);
    expect(host.unchecked).toEqual([expect.stringContaining("run serf validate")]);
  });

  it("counts drops at the agent's socket, and reports what could not be read", async () => {
    const { child, rpcPort, cluster } = await start("agent");
    const check = await watch(await processAt(rpcPort));
    const socket = createSocket("udp4");
    for (let count = 0; count < 50; count += 1) {
      await new Promise((resolve) =>
        socket.send(Buffer.alloc(1_400), cluster.self.port, "127.0.0.1", resolve),
      );
    }
    socket.close();

    expect((await check(cluster)).findings).toMatchObject([{ kind: "system-limit", member: "a" }]);
    child.kill("SIGKILL");
    await once(child, "exit");
    expect((await check(cluster)).unchecked).toContainEqual(
      expect.stringMatching(/^The open file limit: /),
    );
  });
});

/** A test certificate that is valid for 90 days. */
const CERTIFICATE = `-----BEGIN CERTIFICATE-----
MIIBLDCB36ADAgECAhRRLWLsqBdSbtJQtWyhhby7xei3fzAFBgMrZXAwDDEKMAgG
A1UEAwwBYTAeFw0yNjEyMjYwNzAyNTFaFw0yNzAzMjYwNzAyNTFaMAwxCjAIBgNV
BAMMAWEwKjAFBgMrZXADIQAm54IGRql2BRN6JZh0zU0h/oMTlR6Y/f2V3QMO8+0n
FqNTMFEwHQYDVR0OBBYEFBGt5MqJn7YmpLBu+eg2Ids45239MB8GA1UdIwQYMBaA
FBGt5MqJn7YmpLBu+eg2Ids45239MA8GA1UdEwEB/wQFMAMBAf8wBQYDK2VwA0EA
G5WfQtMX7nhsAWLvuwC2+dTzD7vKKteSpn3+n1tPmQoZeod5WO89FeZtlbfJ0Z6j
AGg57Cue+vTf4gQxHma0Bg==
-----END CERTIFICATE-----`;

describe("host diagnosis", () => {
  const self = { name: "a", address: "10.0.0.1", port: 7946, status: "alive", tags: {} };
  const cluster = { self, members: [self], nowMs: 0 };

  it("suggests raising rmem_max for dropped packets, unless it is already large enough", () => {
    const host = { isLinux: true, pid: 1, userId: 0, unwritable: [], unchecked: [] };
    const fixAt = (receiveBufferBytes: number) =>
      hostFindings({ ...cluster, host: { ...host, droppedCount: 5, receiveBufferBytes } })[0]?.fix;

    expect(fixAt(212_992)).toMatch(/^sysctl -w net\.core\.rmem_max=2097152 /);
    expect(fixAt(4_194_304)).toMatch(/^top /);
  });

  it.each([
    [-1, ["The HTTPS certificate is not valid yet."]],
    [60, []],
    [84, ["The HTTPS certificate expires soon."]],
    [91, ["The HTTPS certificate has expired."]],
  ])("checks a 90-day certificate on day %i", async (day, problems) => {
    const httpCertFile = join(directory, "fullchain.pem");
    writeFileSync(httpCertFile, CERTIFICATE);
    const config = { ...defaultAgentConfig, httpAddress: ":8373", httpCertFile };
    const nowMs = certificateDates(CERTIFICATE).startMs + day * 86_400_000;
    const check = await watch({ isLinux: false, pid: 0, userId: 0, config }, nowMs);

    expect((await check(cluster)).findings.map(({ problem }) => problem)).toEqual(problems);
  });

  it("checks files on Windows and macOS without mentioning /proc", async () => {
    const config = { ...defaultAgentConfig, tagsFile: join(directory, "gone", "tags") };
    // No process has PID 0, so an unwanted read of /proc would fail even if this test runs on
    // Linux.
    const check = await watch({ isLinux: false, pid: 0, userId: 501, config });

    const result = await check(cluster);

    expect(result).toMatchObject({ findings: [{ kind: "file-not-writable" }], unchecked: [] });
    expect(JSON.stringify(result)).not.toContain("/proc");
  });
});
