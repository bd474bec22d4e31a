/** Checks that a real agent exports the metrics that the example alerts and dashboard rely on. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, waitTimeoutMs } from "@x/test-support";
import { describe, expect, it, onTestFinished } from "vitest";
import { writeCertificate } from "@x/test-support/certificates";
import { AgentGroup } from "@x/test-support/agent-process";
import { ourProgram, type Program, programOnPath } from "@x/test-support/programs";
import { curl } from "@x/test-support/running-program";
import { metricsIn, panels, rules } from "./monitoring-examples.ts";

const ours = ourProgram();
const POLLING = { timeout: waitTimeoutMs, interval: 200 };

/** Starts an agent with HTTPS, a snapshot, a service and a handler that always fails. */
async function startAgent(program: Program = ours) {
  const directory = mkdtempSync(join(tmpdir(), "serf-metrics-"));
  const group = new AgentGroup();
  onTestFinished(async () => {
    await group.close();
    rmSync(directory, { recursive: true, force: true });
  });
  const { httpCertFile, httpKeyFile } = writeCertificate(directory, "agent");
  const address = `127.0.0.1:${await freePort()}`;
  const configFile = join(directory, "agent.json");
  writeFileSync(configFile, "{}");
  const flags = [
    `-config-file=${configFile}`,
    `-snapshot=${directory}/snapshot`,
    `-http-addr=${address}`,
    `-http-cert-file=${httpCertFile}`,
    `-http-key-file=${httpKeyFile}`,
    "-tag=role=web",
    "-event-handler=user=exit 1",
  ];
  const agent = await group.start(program, { node: "scraped", flags });
  const scrape = async (): Promise<Record<string, number>> => {
    const { body } = await curl(`https://${address}/metrics`, "--cacert", httpCertFile);
    const samples = [...body.matchAll(/^(\w+).* (\S+)$/gm)];
    return Object.fromEntries(samples.map(([, name = "", value]) => [name, Number(value)]));
  };
  return { agent, group, configFile, scrape };
}

describe.skipIf(programOnPath("curl") === undefined)("a real agent", () => {
  it("exports every metric of the rules from the start, and of the panels once it has a peer", async () => {
    const { agent, group, scrape } = await startAgent();
    const missing = async (queries: readonly { expr: string }[]): Promise<readonly string[]> => {
      // Prometheus adds `up` itself.
      const exported = { up: 1, ...(await scrape()) };
      return queries.flatMap(({ expr }) => metricsIn(expr)).filter((name) => !(name in exported));
    };

    await expect.poll(() => missing(rules), POLLING).toEqual([]);
    await group.start(ours, { node: "peer", flags: [`-join=${agent.bind}`] });
    await expect.poll(() => missing(panels.flatMap(({ targets }) => targets)), POLLING).toEqual([]);
  });

  it("reports a failed handler, and a failed reload until one succeeds", async () => {
    const { agent, configFile, scrape } = await startAgent();
    const shows = (values: Record<string, number>): Promise<void> =>
      expect.poll(scrape, POLLING).toMatchObject(values);
    await shows({ serf_handler_failed: 0, serf_config_reload_failed: 0 });

    await agent.command(ours, ["event", "deploy"]);
    writeFileSync(configFile, "{ typo");
    await agent.command(ours, ["reload"]);
    await shows({ serf_handler_failed: 1, serf_config_reload_failed: 1 });

    writeFileSync(configFile, "{}");
    await agent.command(ours, ["reload"]);
    await shows({ serf_config_reload_failed: 0, serf_snapshot_failed: 0 });
  });

  it("reports a snapshot that it cannot write", async () => {
    // With a file size limit of 0, every write to a file fails.
    const words = ["-c", 'ulimit -f 0 && exec "$@"', "sh", ours.executable, ...ours.words];
    const { scrape } = await startAgent({ ...ours, executable: "/bin/sh", words });

    await expect
      .poll(async () => (await scrape())["serf_snapshot_failed"], POLLING)
      .toBeGreaterThan(0);
  });
});
