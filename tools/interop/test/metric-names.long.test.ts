/**
 * The metrics of both programs after the same story: whoever has dashboards for the reference finds
 * every name in our agent too, with the same counts where those are certain.
 */
import { waitTimeoutMs, until } from "@x/test-support";
import { expect, it, onTestFinished } from "vitest";
import { AgentGroup, type AgentProcess } from "../src/agent-process.ts";
import { ourProgram, type Program, referenceProgram } from "../src/programs.ts";

const ours = ourProgram();
const reference = referenceProgram();

/** Node's collector does not tell its pauses one by one. */
const missingHere = ["runtime.gc_pause_ns"];
/** The event of the other member may come after the query, and fall into a later interval. */
const lastNames = ["serf.events.other", "serf.queries.load"];

/** The reference leaves the present interval out of what USR1 prints. */
async function dump(agent: AgentProcess): Promise<void> {
  await until("finished intervals with the last metrics", async () => {
    agent.signal("SIGUSR1");
    await new Promise((resolve) => setTimeout(resolve, 500));
    return lastNames.every((name) => agent.output.includes(name));
  });
}

/** Name → sum over all intervals, from the dumps so far. */
function dumped(agent: AgentProcess): Map<string, number> {
  const line = /^\[(.*?)\]\[.\] 'serf-agent\.([^']+)'(?:.*Sum: ([\d.]+))?/gm;
  // Each dump repeats the intervals before it: the last word about an interval counts.
  const latest = new Map(
    [...agent.output.matchAll(line)].map(([, time, name = "", sum = "0"]) => [
      `${time} ${name}`,
      { name, sum: Number(sum) },
    ]),
  );
  const sums = new Map<string, number>();
  for (const { name, sum } of latest.values()) sums.set(name, (sums.get(name) ?? 0) + sum);
  return sums;
}

async function story(group: AgentGroup, program: Program): Promise<AgentProcess> {
  const foo = await group.start(program, { node: "foo", flags: ["-event-handler=query=echo 1"] });
  const bar = await group.start(program, { node: "bar", flags: [`-join=${foo.bind}`] });
  await foo.lists({ foo: "alive", bar: "alive" });
  for (let count = 0; count < 3; count += 1) await foo.command(program, ["event", "deploy"]);
  await bar.command(program, ["event", "other"]);
  await foo.command(program, ["query", "-timeout=1s", "load"]);
  await dump(foo);
  return foo;
}

it.skipIf(reference === undefined)(
  "has every metric of the reference, and counts events as it does",
  { timeout: 180_000 },
  async () => {
    if (reference === undefined) return;
    const group = new AgentGroup();
    onTestFinished(() => group.close());
    const [theirFoo, ourFoo] = await Promise.all([story(group, reference), story(group, ours)]);
    const theirs = dumped(theirFoo);

    // The reference has run until the end of an interval. Ours has probed once or twice, and a late ack moves no coordinate.
    const missing = (): string[] => {
      const here = dumped(ourFoo);
      ourFoo.signal("SIGUSR1");
      return [...theirs.keys()].filter((name) => !here.has(name) && !missingHere.includes(name));
    };
    await expect.poll(missing, { timeout: waitTimeoutMs, interval: 500 }).toEqual([]);
    const here = dumped(ourFoo);
    for (const name of ["serf.events", "serf.events.deploy", "serf.events.other", "serf.queries"]) {
      expect([name, here.get(name)]).toEqual([name, theirs.get(name)]);
    }
  },
);
