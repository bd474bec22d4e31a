/**
 * Runs `npm start` and the commands that it suggests. The test uses a network namespace because the
 * demo cluster binds the default ports.
 */
import { join } from "node:path";
import { programOnPath, until } from "@x/test-support";
import { expect, it, onTestFinished } from "vitest";
import { canCreateNamespaces } from "../../e2e/src/network-namespace.ts";
import { root } from "../../e2e/src/recipe-cluster.ts";
import { outputOf, RunningProgram } from "../../e2e/src/running-program.ts";
import { pastedIntoZsh, quickStart } from "./support/quick-start.ts";

/** Variables that the user has exported for another agent. */
const EXPORTED = { SERF_RPC_ADDR: "127.0.0.1:1", SERF_RPC_AUTH: "other" };

it.skipIf(!canCreateNamespaces() || programOnPath("zsh") === undefined)(
  "prints instructions that work in zsh, then logs only the effects of the suggested commands",
  async () => {
    const inside = ["--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"];
    const script = join(root, "tools/run/start.mjs");
    const start = new RunningProgram("unshare", [...inside, process.execPath, script], EXPORTED);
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
        pastedIntoZsh(unset + lines),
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

    await start.kill("SIGINT");

    expect(start.output).toContain("All nodes have left");
  },
  240_000,
);
