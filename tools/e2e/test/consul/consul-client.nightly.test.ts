/**
 * Runs the acceptance tests of the npm package `consul` against our agent. The published package
 * omits the tests, so first run these commands from the root of this repository:
 *
 *     git clone https://github.com/silas/node-consul .cache/node-consul
 *     git -C .cache/node-consul checkout 3e81b54d21509a8be33df3338177eae74fddff30
 *     npm install --prefix .cache/node-consul --ignore-scripts
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { reportMissing } from "@x/test-support";
import { expect, it, onTestFinished } from "vitest";
import { ConsulLab } from "@x/test-support/consul-api";
import { canCreateNamespaces, NetworkNamespace } from "@x/test-support/network-namespace";
import { ourProgram } from "@x/test-support/programs";

const checkout = join(import.meta.dirname, "../../../../.cache/node-consul");
const hooks = join(import.meta.dirname, "../../src/consul-client-hooks.mjs");

/**
 * The titles of the tests that are expected to fail, each mapped to the unsupported feature that
 * the test needs.
 */
const FAILING = {
  "Agent self should return information about agent": "the agent must say that it is a server",
  "Agent join should make node2 join cluster": "agent/join",
  "Agent forceLeave should remove node2 from the cluster": "agent/join and agent/force-leave",
  "Agent service register should create service with script check": "a script over HTTP",
  "Catalog service list should return all services in the current dc": "the service consul",
};

function hasCheckout(): boolean {
  if (existsSync(join(checkout, "node_modules"))) return true;
  reportMissing(`${checkout}; the first lines of this test say how to make it`);
  return false;
}

it.skipIf(!hasCheckout() || !canCreateNamespaces())(
  "passes the acceptance tests of the npm package consul",
  { timeout: 400_000 },
  async () => {
    const [lab, network] = [new ConsulLab(), await NetworkNamespace.open()];
    onTestFinished(async () => {
      await network.close();
      await lab.close();
    });
    const { executable, words } = ourProgram();
    const [standIn, report] = [join(lab.folder, "consul"), join(lab.folder, "report.json")];
    // Write a fake `consul` executable that starts our agent. The tests invoke it as
    // `consul agent -node NAME -datacenter dc1 -bind ADDRESS …`. The agent gossips on port 8300,
    // because that is the port in a Consul leader's address.
    const flags = '-node="$3" -bind="$7:8300" -rpc-addr="$7:7373" -consul-addr="$7:8500"';
    const program = [executable, ...words].map((word) => `'${word}'`).join(" ");
    writeFileSync(standIn, `#!/bin/sh\nexec ${program} agent ${flags}\n`, { mode: 0o755 });

    const mocha = network.start(
      "env",
      `--chdir=${checkout}`,
      "ACCEPTANCE=true",
      `CONSUL_BIN=${standIn}`,
      "node_modules/.bin/mocha",
      "--timeout=60000",
      `--require=${hooks}`,
      "--reporter=json",
      `--reporter-option=output=${report}`,
      ...["agent", "catalog", "health", "status"].map((name) => `test/acceptance/${name}.js`),
    );
    await mocha.ends(300_000);

    const { stats, failures } = JSON.parse(readFileSync(report, "utf8")) as {
      stats: { passes: number };
      failures: { fullTitle: string }[];
    };
    expect(
      failures.map(({ fullTitle }) => fullTitle),
      `Mocha says ${JSON.stringify(failures)}`,
    ).toEqual(Object.keys(FAILING));
    expect(stats.passes).toBe(29);
  },
);
