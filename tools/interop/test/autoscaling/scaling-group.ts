/**
 * A churn test for the autoscaling recipe. Two load balancer agents and Prometheus run as child
 * processes. For speed, the agents of the autoscaled machines run inside the test process.
 */
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { AgentLog, loadConfig } from "@x/agent";
import { freePort, until } from "@x/test-support";
import { expect } from "vitest";
import { runCli } from "../../../../packages/cli/src/main.ts";
import { FakeTerminal } from "../../../../packages/cli/test/support/fake-terminal.ts";
import { type RunningNode, startNode } from "../../../../packages/gateway/src/node/index.ts";
import { AgentGroup, type AgentProcess } from "../../src/agent-process.ts";
import { ourProgram } from "../../src/programs.ts";
import { commandsOf, recipes, root } from "../../src/recipe-cluster.ts";
import { RunningProgram } from "../../src/running-program.ts";

/** The number of machines in a wave. Each wave starts together and replaces the previous wave. */
const WAVE_SIZE = 8;
const RECIPE = "examples/recipes/autoscaling/README.md";
const SETTINGS = /```json\n(.*?)```/s.exec(readFileSync(join(root, RECIPE), "utf8"))?.[1] ?? "";
const [CLEANING = ""] = commandsOf(RECIPE);
const DEPLOYMENT =
  commandsOf("docs/guides/services.md").find((text) => text.includes("green.json")) ?? "";
const GROUP = ".eu-west-1.compute.internal";

const directory = mkdtempSync(join(tmpdir(), "serf-autoscaling-"));
const agents = new AgentGroup();
const machines = new Set<RunningNode>();
const web = createServer((_, response) => response.end());
let prometheus: RunningProgram | undefined;

/** Stops everything that `runChurn` started. */
export async function closeGroup(): Promise<void> {
  await Promise.all([agents.close(), prometheus?.kill(), kill([...machines])]);
  web.close();
  rmSync(directory, { recursive: true });
}

interface Balancer {
  readonly node: string;
  readonly bindPort: number;
  readonly httpPort: number;
}

function siteFlags(disk: string): string[] {
  mkdirSync(join(directory, disk), { recursive: true });
  return [`-config-file=${directory}/site.json`, `-snapshot=${directory}/${disk}/snapshot`];
}

function startBalancer({ node, bindPort, httpPort }: Balancer): Promise<AgentProcess> {
  const flags = [...siteFlags(node), `-http-addr=127.0.0.1:${httpPort}`];
  return agents.start(ourProgram(), { node, bindPort, flags });
}

async function startMachine(name: string, image?: string): Promise<RunningNode> {
  if (image !== undefined)
    cpSync(join(directory, image), join(directory, name), { recursive: true });
  const words = [...siteFlags(name), "-bind=127.0.0.1:0", "-rpc-addr=127.0.0.1:0"];
  const { config } = loadConfig(words, () => name);
  const now = (): Date => new Date();
  const log = new AgentLog({ level: "ERR", format: "text", writeTerminal: () => {}, now });
  const machine = await startNode({ config, log });
  machines.add(machine);
  await machine.ready;
  return machine;
}

/** Stops the machines without a graceful leave. */
async function kill(doomed: readonly RunningNode[]): Promise<void> {
  for (const machine of doomed) machines.delete(machine);
  await Promise.all(doomed.map((machine) => machine.close()));
}

/** Registers the blue instance, then runs the documented deployment with no drain delay. */
async function deploy({ rpcAddress = "" }: RunningNode): Promise<void> {
  const { port } = web.address() as AddressInfo;
  const lines = [...DEPLOYMENT.matchAll(/^serf ([^#\n]*)/gm)].map(([, line = ""]) =>
    line.replace("green.json", `${directory}/green.json`).replace(/^drain/, "drain -wait=0s"),
  );
  for (const line of [`register -wait=30s -service=web:${port}:/ -id=blue`, ...lines]) {
    const terminal = new FakeTerminal({ environment: { SERF_RPC_ADDR: rpcAddress } });
    const exitCode = await runCli(line.trim().split(" "), terminal);
    expect(exitCode, `serf ${line}: ${terminal.stdout}${terminal.stderr}`).toBe(0);
    if (line.startsWith("drain")) expect(terminal.stdout).toContain("Confirmed by lb-1, lb-2\n");
  }
}

/**
 * Starts Prometheus with the example alert rules, minus their `for` delays so that alerts fire
 * immediately. Returns a function that runs a PromQL query.
 */
async function startPrometheus(
  balancers: readonly Balancer[],
): Promise<(query: string) => Promise<readonly Record<string, string>[]>> {
  const rules = readFileSync(join(recipes, "../alerts/serf.rules.yml"), "utf8");
  writeFileSync(join(directory, "rules.yml"), rules.replaceAll(/^ +for: .*\n/gm, ""));
  const targets = balancers.map(({ httpPort }) => `127.0.0.1:${httpPort}`);
  const settings = {
    global: { scrape_interval: "1s", evaluation_interval: "1s" },
    rule_files: ["rules.yml"],
    scrape_configs: [{ job_name: "serf", static_configs: [{ targets }] }],
  };
  writeFileSync(join(directory, "prometheus.yml"), JSON.stringify(settings));
  const address = `127.0.0.1:${await freePort()}`;
  prometheus = new RunningProgram("prometheus", [
    `--config.file=${directory}/prometheus.yml`,
    `--storage.tsdb.path=${directory}/data`,
    `--web.listen-address=${address}`,
  ]);
  await prometheus.sees("ready to receive");
  return async (query) => {
    const response = await fetch(
      `http://${address}/api/v1/query?${new URLSearchParams({ query })}`,
    );
    const { data } = (await response.json()) as {
      data: { result: { metric: Record<string, string> }[] };
    };
    return data.result.map(({ metric }) => metric);
  };
}

/**
 * Starts machines from one disk image, deploys to them and kills them. Asserts that all alerts
 * clear and that the survivors eventually forget the dead machines.
 */
export async function runChurn(machineCount: number): Promise<void> {
  const waveCount = machineCount / WAVE_SIZE;
  await new Promise<void>((resolve) => void web.listen(0, "127.0.0.1", resolve));
  const green = /<<'END'\n(.*?)END/s.exec(DEPLOYMENT)?.[1] ?? "";
  const { port } = web.address() as AddressInfo;
  // The web server shares an event loop with all machines, so it responds slowly on a busy host.
  const definition = green
    .replace("8081", String(port))
    .replace('"http"', '"timeout": "30s", "http"');
  writeFileSync(join(directory, "green.json"), definition);
  const first = { node: "lb-1", bindPort: await freePort(), httpPort: await freePort() };
  const second = { node: "lb-2", bindPort: await freePort(), httpPort: await freePort() };
  const site = {
    // Shorten the recipe's `reconnect_timeout` from 1 h to 6 s.
    ...(JSON.parse(SETTINGS.replace('"1h"', '"6s"')) as object),
    profile: "local",
    label: "prod",
    encrypt_key: "BsR2BNqtUt1BRwYVNnc6fw==",
    retry_join: [first, second].map(({ bindPort }) => `127.0.0.1:${bindPort}`),
  };
  writeFileSync(join(directory, "site.json"), JSON.stringify(site));
  const [steady, restarted] = await Promise.all([startBalancer(first), startBalancer(second)]);

  // Build a disk image whose snapshot file lists a dead member. Half of the machines boot from this
  // image as it is, and the other half from a copy that has been through the recipe's cleanup step.
  const early = [await startMachine(`early${GROUP}`), await startMachine("builder")];
  await kill(early.toReversed());
  expect(readFileSync(join(directory, "builder/snapshot"), "utf8")).toContain(`early${GROUP}`);
  cpSync(join(directory, "builder"), join(directory, "cleaned"), { recursive: true });
  execFileSync("sh", [
    "-ec",
    CLEANING.replaceAll(/\/(?:var\/lib|etc)\/serf/g, `${directory}/cleaned`),
  ]);
  const survivor = await startMachine("survivor", "builder");
  await deploy(survivor);
  const promQuery = await startPrometheus([first, second]);

  let previous: readonly RunningNode[] = [];
  let restarting: Promise<unknown> | undefined;
  for (let wave = 0; wave < waveCount; wave += 1) {
    const started = await Promise.all(
      Array.from({ length: WAVE_SIZE }, (_, at) =>
        startMachine(`ip-10-0-${wave}-${at}${GROUP}`, at % 2 === 0 ? "builder" : "cleaned"),
      ),
    );
    if (wave === waveCount >> 1) restarting = restarted.kill().then(() => startBalancer(second));
    await Promise.all([...started.map(deploy), kill(previous)]);
    previous = started;
  }
  await Promise.all([restarting, kill(previous)]);

  const hasAlerted = 'last_over_time(ALERTS{alertname="SerfMemberFailed"}[1h])';
  await until(
    "a dead machine raises the alert",
    async () => (await promQuery(hasAlerted)).length > 0,
  );
  expect(await promQuery('last_over_time(ALERTS{alertname="SerfServiceUnusable"}[1h])')).toEqual(
    [],
  );
  const fileOf = (node: string): string =>
    readFileSync(join(directory, node, "snapshot.catalogue"), "utf8");
  const nodes = ["lb-1", "lb-2", "survivor"];
  await until(
    "all are forgotten",
    () => !nodes.some((node) => fileOf(node).includes(GROUP)),
    120_000,
  );
  await expect.poll(() => promQuery("ALERTS"), { timeout: 45_000 }).toEqual([]);
  expect(await promQuery("up == 1")).toHaveLength(2);
  expect(survivor.agent.readiness.missingMembers).toEqual([]);
  for (const node of nodes) expect(fileOf(node).length).toBeLessThan(4_000);

  // The snapshot is append-only until it is compacted at 128 KiB, so it may still mention dead
  // members. Check only its size here, and then restart the agent to see which members it restores.
  expect(readFileSync(join(directory, "lb-1/snapshot")).length).toBeLessThan(140_000);
  await steady.kill("SIGTERM");
  const again = await startBalancer(first);
  await again.lists(Object.fromEntries(nodes.map((node) => [node, "alive"])));
  expect((await again.command(ourProgram(), ["doctor"])).stdout).toContain("No problems found");
}
