/** Events that wait for a handler when its agent stops. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, it, type TestContext } from "vitest";
import { AgentGroup, type AgentProcess } from "../src/agent-process.ts";
import { EventRecorder } from "../src/event-recorder.ts";
import { ourProgram } from "../src/programs.ts";

const ours = ourProgram();
const NAMES = ["a", "b", "c", "d", "e"];

interface Scene {
  readonly agent: AgentProcess;
  /** Until then the handler is busy with the first event. */
  readonly release: () => void;
  readonly handled: () => string;
}

/** The last event may be coalesced, and so waits inside the member. Each run of the handler asks its own agent. */
async function busyAgent({ onTestFinished }: TestContext): Promise<Scene> {
  const folder = mkdtempSync(join(tmpdir(), "handlers-at-stop-"));
  const [busy, handled] = [join(folder, "busy"), join(folder, "handled")];
  for (const file of [busy, handled]) writeFileSync(file, "");
  const group = new AgentGroup();
  onTestFinished(async () => {
    rmSync(folder, { recursive: true, force: true });
    await group.close();
  });
  const serf = [ours.executable, ...ours.words].join(" ");
  const script = `while [ -e ${busy} ]; do sleep 0.1; done; [ $SERF_USER_EVENT != b ] || ${serf} members && printf $SERF_USER_EVENT >> ${handled}`;
  const flags = [`-event-handler=user=${script}`];
  const agent = await group.start(ours, { node: "web-1", flags });
  await using recorder = await EventRecorder.listen(agent);
  for (const name of NAMES) {
    await recorder.client.userEvent(name, undefined, { coalesce: name === "e" });
  }
  await recorder.hears("d");
  return { agent, release: () => rmSync(busy), handled: () => readFileSync(handled, "utf8") };
}

describe.concurrent("events that wait for a handler", { timeout: 60_000 }, () => {
  it.for(["SIGINT", "SIGTERM"] as const)("still run after %s", async (signal, test) => {
    const { agent, handled, release } = await busyAgent(test);

    const exited = agent.kill(signal);
    await agent.sees("Waiting up to 10s for scripts to handle 4 events");
    release();

    test.expect([await exited, handled()]).toEqual([signal === "SIGINT" ? 0 : 1, NAMES.join("")]);
  });

  it("are counted in the log after 10 s", async (test) => {
    const { agent } = await busyAgent(test);

    await agent.kill("SIGTERM");

    test.expect(agent.output).toContain("will miss 4 queued events");
  });

  it("do not hold up an agent that gets a second signal", async (test) => {
    const { agent, handled, release } = await busyAgent(test);
    const exited = agent.kill("SIGTERM");
    await agent.sees("Waiting up to 10s");

    agent.signal("SIGTERM");
    await agent.sees("will miss 4 queued events");
    release();

    await exited;
    test.expect(handled()).toMatch(/^a?$/);
  });
});
