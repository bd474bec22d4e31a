/** Tests signal handling and systemd readiness notification during agent startup. */
import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { freePort, waitTimeoutMs } from "@x/test-support";
import { afterAll, afterEach, expect, it, onTestFinished } from "vitest";
import { AgentGroup } from "@x/test-support/agent-process";
import { ourProgram } from "@x/test-support/programs";
import { cleanEnvironment, RunningProgram } from "@x/test-support/running-program";

const ours = ourProgram();
const directory = mkdtempSync(join(tmpdir(), "serf-start-"));
const group = new AgentGroup();
const soon = { timeout: waitTimeoutMs };
const AGENT = [...ours.words, "agent", "-node=new", "-bind=127.0.0.1:0", "-rpc-addr=127.0.0.1:0"];

afterEach(() => group.close());
afterAll(() => rmSync(directory, { recursive: true, force: true }));

it.skipIf(process.platform !== "linux")(
  "a SIGHUP during startup is deferred until the agent is running",
  async () => {
    // `-encrypt=-` blocks startup until the key arrives on stdin.
    const agent = spawn(ours.executable, [...AGENT, "-encrypt=-"], { env: cleanEnvironment() });
    onTestFinished(() => void agent.kill("SIGKILL"));
    let output = "";
    agent.stdout.on("data", (chunk: Buffer) => (output += chunk.toString()));
    // Wait until the process has installed its SIGHUP handler, which sets the lowest bit of the
    // `SigCgt` mask. Source: proc(5).
    await expect
      .poll(() => readFileSync(`/proc/${agent.pid}/status`, "utf8"), { ...soon, interval: 1 })
      .toMatch(/^SigCgt:\s+\w+[13579bdf]$/m);

    agent.kill("SIGHUP");
    agent.stdin.end("T9jncgl9mbLus+baTTa7q7nPSUrXwbDi2dhbtqir37s=");

    await expect.poll(() => output, soon).toMatch(/agent running![\s\S]*Reloading configuration/);
    expect(agent.signalCode).toBeNull();
  },
);

/** Starts an agent with a fake `systemd-notify` that records each notification. */
function startUnderSystemd(settings: object): { agent: RunningProgram; told: () => string[] } {
  const place = mkdtempSync(join(directory, "unit-"));
  const [record, config] = [join(place, "told"), join(place, "a.json")];
  writeFileSync(record, "");
  writeFileSync(config, JSON.stringify(settings));
  writeFileSync(
    join(place, "systemd-notify"),
    `#!/bin/sh\necho "$1" $(echo "$2" | grep USEC) >>'${record}'\n`,
    {
      mode: 0o755,
    },
  );
  const env = {
    NOTIFY_SOCKET: join(place, "socket"),
    PATH: `${place}${delimiter}${process.env["PATH"]}`,
  };
  const agent = new RunningProgram(ours.executable, [...AGENT, `-config-file=${config}`], env);
  onTestFinished(async () => void (await agent.kill()));
  return { agent, told: () => readFileSync(record, "utf8").split("\n").slice(0, -1) };
}

it("extends systemd's timeout, and sends READY=1 only after retry_join succeeds", async () => {
  const seeds = join(directory, "seeds");
  const settings = { retry_join: [`file:${seeds}`], retry_interval: "1s", ready_timeout: "10m" };
  const { agent, told } = startUnderSystemd(settings);
  await agent.sees("Join failed");
  agent.signal("SIGHUP");
  await agent.sees("Reloading configuration");
  const seed = await group.start(ours, { node: "seed" });
  await expect.poll(told, soon).toEqual(["EXTEND_TIMEOUT_USEC=630000000"]);

  writeFileSync(seeds, seed.bind);

  await expect.poll(told, soon).toEqual(["EXTEND_TIMEOUT_USEC=630000000", "READY=1"]);
});

it("reports a reload with a time that is not before the signal, as systemd requires", async () => {
  const { agent, told } = startUnderSystemd({});
  await expect.poll(told, soon).toEqual(["READY=1"]);

  const signalUs = process.hrtime.bigint() / 1_000n;
  agent.signal("SIGHUP");

  await expect.poll(told, soon).toEqual(["READY=1", expect.stringMatching(/^RELOAD/), "READY=1"]);
  expect(BigInt(told()[1]?.split("MONOTONIC_USEC=")[1] ?? 0)).toBeGreaterThanOrEqual(signalUs);
});

it("the first agent of a cluster sends READY=1 after ready_timeout", async () => {
  const settings = { retry_join: [`127.0.0.1:${await freePort()}`], ready_timeout: "500ms" };
  const { agent, told } = startUnderSystemd(settings);

  await agent.sees("Ready without a cluster");

  await expect.poll(() => told().at(-1), soon).toBe("READY=1");
});
