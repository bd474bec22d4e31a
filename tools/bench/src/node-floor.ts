/**
 * `npm run bench:floor`: what Node itself needs for the sockets and packets of a cluster, beside all
 * that the reference needs. Where Node alone needs more, no program on it can reach the reference.
 */
import { type Program, referenceProgram } from "../../interop/src/programs.ts";
import { BareCluster } from "./bare-cluster.ts";
import { BenchCluster } from "./bench-cluster.ts";
import { table } from "./document.ts";
import { wait } from "./measure/measurement.ts";
import { restartMs } from "./measure/restart.ts";
import { cpuMs } from "./process-figures.ts";

const memberCount = 16;
const runs = 7;
const joinMs = 2_000;
const steadyMs = 10_000;
/** What a member of the reference sends within these times: `join-16`, and `steady-events`. */
const joinDatagrams = 17;
const steadyDatagrams = 165;
/** No member can send fewer during a join: a ping and an ack each second. */
const leastJoinDatagrams = 4;
const eventEveryMs = 100;

const FIGURES = {
  restart: "16 processes start (the reference: and agree), ms",
  start: "CPU of a start, ms",
  join: "CPU of a join, ms",
  leastJoin: "the same, Node without any gossip, ms",
  steady: "CPU of a minute with 10 events a second, ms",
} as const;

type Figure = keyof typeof FIGURES;
/** Processor times are those of one member. */
type Costs = Readonly<Record<Figure, number>>;

async function bareCosts(): Promise<Costs> {
  const [cluster, quiet] = [new BareCluster(), new BareCluster()];
  try {
    const startMs = performance.now();
    await cluster.start(memberCount);
    const restart = performance.now() - startMs;
    const start = cluster.cpuMs;
    const join = await cluster.carryOut(joinMs, joinDatagrams, true);
    const steady = ((await cluster.carryOut(steadyMs, steadyDatagrams, false)) * 60_000) / steadyMs;
    await quiet.start(memberCount);
    const leastJoin = await quiet.carryOut(joinMs, leastJoinDatagrams, true);
    return { restart, start, join, leastJoin, steady };
  } finally {
    cluster.close();
    quiet.close();
  }
}

async function agentCosts(program: Program): Promise<Costs> {
  const restart = await restartMs(program, [], true);
  const cluster = await BenchCluster.start({ program, memberCount });
  const cpu = (): number =>
    cluster.members.reduce((sum, { agent }) => sum + cpuMs(agent.pid), 0) / memberCount;
  try {
    await wait(joinMs);
    const join = cluster.cpuSinceJoinMs / memberCount;
    const start = cpu() - join;
    const before = cpu();
    for (let index = 0; index < steadyMs / eventEveryMs; index += 1) {
      await cluster.memberAt(index).client.userEvent(`steady-${index}`, new Uint8Array(32));
      await wait(eventEveryMs);
    }
    const steady = ((cpu() - before) * 60_000) / steadyMs;
    return { restart, start, join, leastJoin: join, steady };
  } finally {
    await cluster.close();
  }
}

// With this variable Node 20 reads hundreds of certificates at each start, before any program runs.
delete process.env["NODE_EXTRA_CA_CERTS"];

const reference = referenceProgram();
if (reference === undefined) throw new Error("install HashiCorp's serf");
const [bare, theirs]: [Costs[], Costs[]] = [[], []];
for (let run = 0; run < runs; run += 1) {
  bare.push(await bareCosts());
  theirs.push(await agentCosts(reference));
}
const rows = (Object.keys(FIGURES) as Figure[]).map((name) => ({
  figure: FIGURES[name],
  ours: bare.map((costs) => costs[name]),
  reference: theirs.map((costs) => costs[name]),
}));
console.log(`"ours" is Node without a protocol.\n\n${table(rows)}`);
