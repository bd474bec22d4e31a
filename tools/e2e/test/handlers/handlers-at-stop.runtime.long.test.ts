/** Tests how an agent treats its event handlers during a leave and a shutdown. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, until } from "@x/test-support";
import { describe, it, type TestContext } from "vitest";
import { AgentGroup, type AgentProcess } from "@x/test-support/agent-process";
import { EventRecorder } from "../../src/event-recorder.ts";
import { ourProgram, type Program, referenceProgram } from "@x/test-support/programs";

const ours = ourProgram();
const NAMES = ["a", "b", "c", "d", "e"];

interface BlockedAgent {
  readonly agent: AgentProcess;
  /** Unblocks the handler, which is stuck on the first event until this is called. */
  readonly release: () => void;
  readonly handled: () => string;
}

/**
 * Starts an agent with a blocked handler and four pending events. The last event is still in the
 * coalescing buffer. The handler for event `b` calls the agent, to check that RPC still works.
 */
async function busyAgent({ onTestFinished }: TestContext): Promise<BlockedAgent> {
  const directory = mkdtempSync(join(tmpdir(), "handlers-at-stop-"));
  const [busy, handled] = [join(directory, "busy"), join(directory, "handled")];
  for (const file of [busy, handled]) writeFileSync(file, "");
  const group = new AgentGroup();
  onTestFinished(async () => {
    rmSync(directory, { recursive: true, force: true });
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

describe.concurrent("queued handler events", () => {
  it.for(["SIGINT", "SIGTERM"] as const)("are still handled after %s", async (signal, test) => {
    const { agent, handled, release } = await busyAgent(test);

    const exited = agent.kill(signal);
    // After a leave, the event that is being handled counts too.
    await agent.sees(
      `Waiting up to 10s for scripts to handle ${signal === "SIGINT" ? 5 : 4} events`,
    );
    release();

    test.expect([await exited, handled()]).toEqual([signal === "SIGINT" ? 0 : 1, NAMES.join("")]);
  });

  it("have been handled when serf leave returns", async (test) => {
    const { agent, handled, release } = await busyAgent(test);

    const handledAtReturn = agent.command(ours, ["leave"]).then(handled);
    await agent.sees("Waiting up to 10s");
    release();

    test.expect(await handledAtReturn).toBe(NAMES.join(""));
  });

  it("are dropped after 10 s, and their count is logged", async (test) => {
    const { agent } = await busyAgent(test);

    await agent.kill("SIGTERM");

    test.expect(agent.output).toContain("will miss 4 queued events");
  });

  it("do not delay shutdown after a second signal", async (test) => {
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

const programs = [ours, referenceProgram() ?? []].flat();

/** Returns a shell command that calls the handler's own agent. */
function ownAgentCommand({ executable, words }: Program, name: string): string {
  return [executable, ...words, name, "-rpc-addr=$SERF_SELF_RPC_ADDR"].join(" ");
}

describe.concurrent("a leave", () => {
  it.for(programs)(
    "lets the member-leave handler send an event to the only peer ($name)",
    async (program, test) => {
      const group = new AgentGroup();
      test.onTestFinished(() => group.close());
      const peer = await group.start(program, { node: "peer" });
      await using recorder = await EventRecorder.listen(peer);
      const handler = `-event-handler=member-leave=${ownAgentCommand(program, "event")} bye`;
      const agent = await group.start(ours, {
        node: "web-1",
        flags: [`-join=${peer.bind}`, handler],
      });

      test.expect(await agent.kill("SIGINT")).toBe(0);

      await recorder.hears("bye");
    },
  );

  it.for(programs)(
    "frees the ports while the handler that requested it still runs (CLI: $name)",
    async (program, test) => {
      const directory = mkdtempSync(join(tmpdir(), "handlers-at-stop-"));
      const left = join(directory, "left");
      const group = new AgentGroup();
      test.onTestFinished(async () => {
        rmSync(directory, { recursive: true, force: true });
        await group.close();
      });
      const script = `${ownAgentCommand(program, "leave")} && touch ${left}; while [ -e ${left} ]; do sleep 0.1; done`;
      const options = { node: "web-1", bindPort: await freePort(), rpcPort: await freePort() };
      const old = await group.start(ours, { ...options, flags: [`-event-handler=user=${script}`] });

      await old.command(program, ["event", "-coalesce=false", "upgrade"]);
      await until("serf leave has returned", () => existsSync(left));

      await (await group.start(ours, options)).lists({ "web-1": "alive" });
    },
  );
});
