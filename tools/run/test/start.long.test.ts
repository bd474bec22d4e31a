/**
 * Runs `npm start` and the commands that it suggests. The test uses a network namespace because the
 * demo cluster binds the default ports.
 */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { programOnPath, until } from "@x/test-support";
import { expect, it, onTestFinished } from "vitest";
import { canCreateNamespaces } from "@x/test-support/network-namespace";
import { root } from "@x/test-support/recipe-cluster";
import { outputOf, RunningProgram } from "@x/test-support/running-program";
import { pastedIntoZsh, quickStart } from "./support/quick-start.ts";

/** Variables that the user has exported for another agent. */
const EXPORTED = { SERF_RPC_ADDR: "127.0.0.1:1", SERF_RPC_AUTH: "other" };
const IN_NAMESPACE = ["--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"];

function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "serf-start-test-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

function stateDirectoriesIn(directory: string): string[] {
  return readdirSync(directory).filter((name) => name.startsWith("serf-demo-"));
}

it.skipIf(!canCreateNamespaces() || programOnPath("zsh") === undefined)(
  "prints instructions that work in zsh, then logs only the effects of the suggested commands",
  async () => {
    const temporary = temporaryDirectory();
    const script = join(root, "tools/run/start.mjs");
    const start = new RunningProgram("unshare", [...IN_NAMESPACE, process.execPath, script], {
      ...EXPORTED,
      TMPDIR: temporary,
    });
    onTestFinished(async () => void (await start.kill("SIGINT")));
    const unset = await start.sees(/unset .*\n/, 150_000);
    const paste = (lines: string): Promise<string> => {
      const terminal = [`--net=/proc/${start.pid}/ns/net`, `--wd=${root}`, "env"];
      const variables = Object.entries(EXPORTED).map((entry) => entry.join("="));
      return outputOf("nsenter", [
        ...terminal,
        ...variables,
        "sh",
        "-c",
        `exec 2>&1; ${pastedIntoZsh(unset + lines)}`,
      ]);
    };
    const type = async (printed: RegExp): Promise<string> =>
      paste(await start.sees(new RegExp(`${printed.source}.*\\n`)));
    const shown = (): Promise<string> => type(/\.\/serf services web/);
    await until("three pass", async () => (await shown()).match(/passing/g)?.length === 3);

    await type(/curl \S+\/break/);

    await until("one is critical", async () => (await shown()).includes("critical"));
    expect(await shown()).toMatch(/^beta .* critical .*500.*: beta is broken$/m);

    const responses = await type(/\.\/serf query -no-ack uptime/);

    expect(responses.match(/: up since /g)).toHaveLength(3);

    await type(/\.\/serf event deploy v1/);

    await start.sees(/gamma \| .*Service web on beta is critical/);
    await start.sees(/gamma \| .*Received event: user-event: deploy/);
    const [before = ""] = start.output.split("The cluster is running");
    expect(before).not.toMatch(/==>|\[INFO\]/);
    expect(start.output).not.toMatch(/Accepted client|query: serf\./);

    const output = await paste(quickStart.commands);

    expect(output.match(/ alive\b/g)).toHaveLength(3);
    expect(output).toContain("Total Responses: 3");
    expect(output).not.toMatch(/\bdb\b/);
    expect(output).not.toContain("Warning");
    expect(stateDirectoriesIn(temporary)).toHaveLength(1);

    await start.kill("SIGINT");

    expect(start.output).toContain("All nodes have left");
    expect(stateDirectoriesIn(temporary)).toEqual([]);
  },
  240_000,
);

it.skipIf(!canCreateNamespaces())("removes its state directory after a failed start", async () => {
  const temporary = temporaryDirectory();
  const agent = join(temporary, "failing-agent.cjs");
  writeFileSync(agent, 'console.log(process.argv.join(" ")); process.exitCode = 1;');
  const module = JSON.stringify(new URL("../local-cluster.mjs", import.meta.url));
  const script = `import(${module}).then((demo) => demo.runCluster(${JSON.stringify(agent)}))`;
  const words = [...IN_NAMESPACE, process.execPath, "--eval", script];
  const start = new RunningProgram("unshare", words, { TMPDIR: temporary });
  onTestFinished(async () => void (await start.kill()));

  expect(await start.ends()).toBe(1);

  expect(start.output).toContain(`-snapshot=${join(temporary, "serf-demo-")}`);
  expect(stateDirectoriesIn(temporary)).toEqual([]);
});
