/** Runs the add and remove scripts of the backend list recipe with real agents and default settings. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connectRpc } from "@x/agent/rpc-client";
import { expect, it, onTestFinished } from "vitest";
import { AgentGroup, type AgentProcess } from "@x/test-support/agent-process";
import { ourProgram } from "@x/test-support/programs";

const ours = ourProgram();
const RECIPE = new URL("../../../../examples/recipes/backend-list/README.md", import.meta.url);

/** Writes the recipe's scripts to `directory`, and returns its flags. */
function installHandlers(directory: string): string[] {
  const page = readFileSync(RECIPE, "utf8");
  const [command = "", add = "", remove = ""] = page.match(/(?<=```sh\n)[^`]+/g) ?? [];
  for (const [name, script] of Object.entries({ add, remove })) {
    // A slow edit makes sure that overlapping runs would lose an update.
    const slow = script.replace("\nmv ", "\nsleep 0.2\nmv ");
    writeFileSync(join(directory, `${name}.sh`), slow, { mode: 0o755 });
  }
  return Array.from(
    command.matchAll(/'(.+)=(.+)'/g),
    ([, filter, script]) => `-event-handler=${filter}=cd '${directory}' && ${script}`,
  );
}

it("lists exactly the live web servers while several members are replaced at once", async () => {
  const directory = mkdtempSync(join(tmpdir(), "backend-list-"));
  const group = new AgentGroup();
  onTestFinished(async () => {
    await group.close();
    rmSync(directory, { recursive: true, maxRetries: 3 });
  });
  const start = (node: string, role: string, ...flags: readonly string[]) =>
    group.start(ours, { node, flags: [`-tag=role=${role}`, ...flags] });
  const balancer = await start("lb", "lb", ...installHandlers(directory));
  await using client = await connectRpc({ address: balancer.rpc });
  const backends = () =>
    readFileSync(join(directory, "backends"), "utf8").trim().split("\n").sort();

  let old: readonly AgentProcess[] = [];
  for (const [generation, otherRole] of [
    [1, "db"],
    [2, "webdb"],
    [3, ""],
  ] as const) {
    const names = ["a", "b", "c"].map((zone) => `web-${generation}${zone}`);
    const fresh = await Promise.all([
      ...names.map((node) => start(node, "web")),
      start(`other-${generation}`, otherRole),
    ]);

    await Promise.all([
      client.join(fresh.map(({ bind }) => bind)),
      ...old.map((agent) => agent.kill(agent.node === "web-2c" ? "SIGKILL" : "SIGINT")),
    ]);

    await expect.poll(backends).toEqual(names.map((name) => `${name}\t127.0.0.1`));
    old = fresh;
  }
  expect(balancer.output).not.toContain("Error invoking script");

  const startMs = performance.now();
  await client.leave();
  expect(performance.now() - startMs, "a leave outlasts the peers' coalescing").toBeGreaterThan(
    1_000,
  );
});
