/** Suspends a real agent, or the command itself, while a command waits. */
import { setTimeout as delay } from "node:timers/promises";
import { afterAll, describe, it } from "vitest";
import { AgentGroup } from "@x/test-support/agent-process";
import { ourProgram, referenceProgram } from "@x/test-support/programs";
import { RunningProgram } from "@x/test-support/running-program";

const ours = ourProgram();
const group = new AgentGroup();
afterAll(() => group.close());

describe.concurrent.for([
  { name: "our agent", program: ours },
  { name: "HashiCorp Serf", program: referenceProgram() },
])("with $name", ({ program }) => {
  /** Starts a query and two drains, and waits until each has nothing left to do but wait. */
  async function startCommands(wait: string) {
    const agent = await group.start(program ?? ours, { node: "a" });
    const start = async (line: string, started: string): Promise<RunningProgram> => {
      const [name = "", ...words] = line.split(" ");
      const command = RunningProgram.serf(ours, [name, `-rpc-addr=${agent.rpc}`, ...words]);
      agent.companions.push(command);
      await command.sees(started);
      return command;
    };
    const commands = await Promise.all([
      start(`query -timeout=${wait} uptime`, "Ack from 'a'"),
      start(`drain -wait=${wait}`, "Waiting"),
      start(`drain -strict -wait=${wait}`, "Waiting"),
    ]);
    return { agent, commands };
  }

  it.skipIf(!program)("commands end if the agent hangs", async ({ expect }) => {
    const { agent, commands } = await startCommands("15s");
    const [query, drain] = commands;

    agent.signal("SIGSTOP");

    expect(await Promise.all(commands.map((each) => each.ends(60_000)))).toEqual([1, 0, 1]);
    expect(query.output).toMatch(/Total Acks: \d.*Responses may be missing.*not responded/s);
    expect(drain.output).toMatch(/Warning: .*not responded/);
  });

  it.skipIf(!program)("a suspended command blames nothing on the agent", async ({ expect }) => {
    const { commands } = await startCommands("10s");

    for (const command of commands) command.signal("SIGSTOP");
    // The suspension outlasts every timeout of the commands.
    await delay(13_000);
    for (const command of commands) command.signal("SIGCONT");

    expect(await Promise.all(commands.map((each) => each.ends()))).toEqual([0, 0, 0]);
    expect(commands.map(({ output }) => output).join()).not.toContain("responded");
  });
});
