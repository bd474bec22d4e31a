/** Scenarios for the commands and flags that `../../src/cli-cases.ts` cannot cover. */
import { until } from "@x/test-support";
import { runCommand } from "@x/test-support/agent-process";
import type { Scenario } from "./scenario.ts";

const plain: Scenario = {
  title: "commands that need no agent, and a join that asks for old events",
  forms: ["file"],
  expected: {
    "command keygen": 32,
    "command version": 0,
    "command join -replay": "hears what was before",
  },
  async play(harness) {
    const seed = await harness.start({ node_name: "seed" });
    await seed.command(harness.program, ["event", "-coalesce=false", "before"]);
    const agent = await harness.start({
      event_handlers: [`user=echo x >> ${harness.path("heard")}`],
    });
    await agent.command(harness.program, ["join", "-replay", seed.bind]);
    await until("the event from before", () => harness.read("heard") !== "");
    const keygen = await runCommand(harness.program, ["keygen"]);
    return {
      "command keygen": Buffer.from(keygen.stdout.trim(), "base64").length,
      "command version": (await runCommand(harness.program, ["version"])).exitCode,
      "command join -replay": "hears what was before",
    };
  },
};

const own: Scenario = {
  title: "flags that only our commands have",
  forms: ["file"],
  referenceForms: [],
  expected: {
    "command event -payload-file": "from a file",
    "command query -payload-file": "from a file",
    "command monitor -format": "object",
    "command monitor -no-events": "no events",
    "command query -rpc-auth": "lets in",
    "command query -rpc-auth-file": "lets in",
  },
  async play(harness) {
    const payload = harness.write("payload", "from a file");
    const token = harness.write("token", "secret\n");
    const agent = await harness.start({
      rpc_auth: "secret",
      event_handlers: [`user=cat > ${harness.path("heard")}`, "query=cat"],
    });
    const run = (...words: string[]) => agent.command(harness.program, words);
    const monitor = run("monitor", "-format=json", "-no-events", "-rpc-auth=secret");
    await run("event", "-rpc-auth=secret", `-payload-file=${payload}`, "go");
    await until("the event", () => harness.read("heard") !== "");
    const query = ["query", "-timeout=3s", `-payload-file=${payload}`];
    const results = [
      await run(...query, "-rpc-auth=secret", "echo"),
      await run(...query, `-rpc-auth-file=${token}`, "echo"),
    ];
    await agent.kill();
    const lines = (await monitor).stdout.split("\n").filter((line) => line.startsWith("{"));
    const isEvent = lines.some((line) => line.includes('"event"'));
    const [byFlag, byFile] = results.map(({ stdout }) => stdout.includes("from a file"));
    return {
      "command event -payload-file": harness.read("heard").trim(),
      "command query -payload-file": byFlag === true && "from a file",
      "command monitor -format": typeof JSON.parse(lines[0] ?? "null"),
      "command monitor -no-events": isEvent ? "events" : "no events",
      "command query -rpc-auth": byFlag === true && "lets in",
      "command query -rpc-auth-file": byFile === true && "lets in",
    };
  },
};

export const commandScenarios: readonly Scenario[] = [plain, own];
