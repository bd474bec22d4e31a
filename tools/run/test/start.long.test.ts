/**
 * Runs `npm start` and the commands that it suggests. The test uses a network namespace because the
 * demo cluster binds the default ports.
 */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { until } from "@x/test-support";
import { expect, it, onTestFinished } from "vitest";
import { root } from "../../interop/src/recipe-cluster.ts";
import { outputOf, RunningProgram } from "../../interop/src/running-program.ts";

const hasNamespaces = spawnSync("unshare", ["--net", "true"]).status === 0;
if (!hasNamespaces) console.warn("SKIPPED: network namespaces need Linux and root");

it.skipIf(!hasNamespaces)(
  "prints instructions, then logs only the effects of the suggested commands",
  async () => {
    const inside = ["--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"];
    const start = new RunningProgram("unshare", [
      ...inside,
      process.execPath,
      join(root, "tools/run/start.mjs"),
    ]);
    onTestFinished(async () => void (await start.kill("SIGINT")));
    const type = async (printed: RegExp): Promise<string> => {
      const line = await start.sees(printed, 150_000);
      return outputOf("nsenter", [
        `--net=/proc/${start.pid}/ns/net`,
        `--wd=${root}`,
        "sh",
        "-c",
        line,
      ]);
    };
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
  },
  240_000,
);
