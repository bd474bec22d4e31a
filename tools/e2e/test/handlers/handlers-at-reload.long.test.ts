/** What a reload does to the events that wait for a busy handler, beside HashiCorp Serf. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "@x/test-support";
import { describe, it, type TestContext } from "vitest";
import { AgentGroup } from "@x/test-support/agent-process";
import { ourProgram, type Program, referenceProgram } from "@x/test-support/programs";

const ours = ourProgram();
const programs = [ours, referenceProgram()].filter((program) => program !== undefined);

/** Starts an agent whose handler `old` is busy with version 1, while versions 2 and 3 wait. */
async function busyAgent(program: Program, { onTestFinished }: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), "handlers-at-reload-"));
  const [config, busy, runs] = [
    join(directory, "agent.json"),
    join(directory, "busy"),
    join(directory, "runs"),
  ];
  const group = new AgentGroup();
  onTestFinished(async () => {
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
    await group.close();
  });
  const configure = (names: readonly string[], tags = {}): void => {
    const handlers = names.map(
      (name) =>
        `user:deploy=printf '${name}%s ' $(cat) >> ${runs}; while [ ${name} = old -a -e ${busy} ]; do sleep 0.1; done`,
    );
    writeFileSync(config, JSON.stringify({ event_handlers: handlers, tags }));
  };
  configure(["old"]);
  writeFileSync(busy, "");
  const agent = await group.start(program, { node: "web-1", flags: [`-config-file=${config}`] });
  const deploy = (version: string) =>
    agent.command(ours, ["event", "-coalesce=false", "deploy", version]);
  for (const version of ["1", "2", "3"]) await deploy(version);
  await until("the first run has started", () => existsSync(runs));
  return {
    agent,
    deploy,
    reload: async (...names: string[]): Promise<void> => {
      configure(names, { reloaded: "yes" });
      agent.signal("SIGHUP");
      await until("the reload is complete", async () =>
        (await agent.command(ours, ["members"])).stdout.includes("reloaded=yes"),
      );
    },
    release: () => rmSync(busy),
    runs: () => readFileSync(runs, "utf8").trim(),
  };
}

describe.concurrent("a reload during a backlog", () => {
  it.for(programs)(
    "passes the events to a changed command in order: $name",
    async (program, test) => {
      const { deploy, reload, release, runs } = await busyAgent(program, test);

      await reload("new");
      await deploy("4");
      release();

      await test.expect.poll(runs).toBe("old1 new2 new3 new4");
    },
  );

  it.for(["SIGINT", "SIGTERM"] as const)(
    "lets the new command catch up after %s, although the old one hangs",
    async (signal, test) => {
      const { agent, reload, runs } = await busyAgent(ours, test);
      await reload("new");

      await agent.kill(signal);

      test.expect(runs()).toBe("old1 new2 new3");
    },
  );

  it("does not run a removed handler again", async (test) => {
    const { agent, reload, release, runs } = await busyAgent(ours, test);

    await reload();
    release();

    await agent.sees("skipped 2 events: its handler was removed");
    test.expect(runs()).toBe("old1");
  });
});
