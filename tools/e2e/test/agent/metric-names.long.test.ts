/**
 * Checks that dashboards built for HashiCorp Serf keep working. After the same scenario, our agent
 * must emit the same metric names, and the same values for deterministic counters.
 */
import { waitTimeoutMs, until } from "@x/test-support";
import { expect, it, onTestFinished } from "vitest";
import { AgentGroup, type AgentProcess } from "@x/test-support/agent-process";
import { ourProgram, type Program, referenceProgram } from "@x/test-support/programs";

const ours = ourProgram();
const reference = referenceProgram();

/**
 * The metrics of HashiCorp Serf that our agent lacks. Node's garbage collector does not report
 * individual pauses.
 */
const unsupportedNames = ["runtime.gc_pause_ns"];
/**
 * The last metrics that the scenario produces. The test waits for both, because the event from the
 * other agent may be counted in a later metrics interval than the query.
 */
const lastNames = ["serf.events.other", "serf.queries.load"];

/**
 * Sends SIGUSR1 repeatedly until a metrics dump contains all of `lastNames`. One dump is not
 * enough, because HashiCorp Serf omits the interval that is still in progress.
 */
async function dump(agent: AgentProcess): Promise<void> {
  await until("finished intervals with the last metrics", async () => {
    agent.signal("SIGUSR1");
    await new Promise((resolve) => setTimeout(resolve, 500));
    return lastNames.every((name) => agent.output.includes(name));
  });
}

/** Parses the dumps so far, and returns each metric's sum over all intervals. */
function dumped(agent: AgentProcess): Map<string, number> {
  const line = /^\[(.*?)\]\[.\] 'serf-agent\.([^']+)'(?:.*Sum: ([\d.]+))?/gm;
  // Dumps overlap, so keep only the latest value for each interval and metric.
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

async function runScenario(group: AgentGroup, program: Program): Promise<AgentProcess> {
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
  "emits every metric of HashiCorp Serf, with the same event counts",
  async () => {
    if (reference === undefined) return;
    const group = new AgentGroup();
    onTestFinished(() => group.close());
    const [theirFoo, ourFoo] = await Promise.all([
      runScenario(group, reference),
      runScenario(group, ours),
    ]);
    const theirs = dumped(theirFoo);

    // Keep polling, because our agent may have probed only once or twice so far. If those acks were
    // late, it has not emitted coordinate metrics yet.
    const missing = (): string[] => {
      const here = dumped(ourFoo);
      ourFoo.signal("SIGUSR1");
      return [...theirs.keys()].filter(
        (name) => !here.has(name) && !unsupportedNames.includes(name),
      );
    };
    await expect.poll(missing, { timeout: waitTimeoutMs, interval: 500 }).toEqual([]);
    const here = dumped(ourFoo);
    for (const name of ["serf.events", "serf.events.deploy", "serf.events.other", "serf.queries"]) {
      expect([name, here.get(name)]).toEqual([name, theirs.get(name)]);
    }
  },
);
