/** Measures the time from starting a command until the event handler runs on every member. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { AgentProcess } from "@x/test-support/agent-process";
import { BenchCluster } from "../bench-cluster.ts";
import { temporaryFolder } from "../install-package.ts";
import { PROPAGATION_TIMEOUT_MS, TUNED_DELAY } from "../metric-definitions.ts";
import { type Measurement, wait } from "./measurement.ts";

const MEMBER_COUNT = 16;
/** The samples of each metric per cluster. One more round comes first, as a warm-up. */
const ROUND_COUNT = 5;
/** The wait after the cluster has formed, so that the handlers of the joins can finish. */
const SETTLE_MS = 3_000;
/** The gossip interval of the default `lan` profile. */
const GOSSIP_INTERVAL_MS = 200;
/** Handlers record their own start time, so this interval does not limit the precision. */
const POLL_MS = 100;
/** Prints the event's name or else the first member that it lists, the receiver, and the time. */
const HANDLER = 'read member _; date "+${SERF_USER_EVENT:-$member} $SERF_SELF_NAME %s%3N"';

/** The directory of the handlers' log, which all runs share. */
let directory: string | undefined;

export const handlerLatency: Measurement = {
  name: "handlers",
  runs: 4,
  runSeconds: 170,
  subjects: ["ours", "one-file", "tuned", "reference"],
  measure({ program, scaled, subject }) {
    directory ??= temporaryFolder();
    const log = join(directory, "handlers.log");
    const flags = [
      `-event-handler=user,member-join=${HANDLER} >>'${log}'`,
      ...(subject === "tuned" ? [`-coalesce-delay=${TUNED_DELAY}`] : []),
    ];
    return BenchCluster.during({ program, memberCount: MEMBER_COUNT, flags }, async (cluster) => {
      await wait(SETTLE_MS);
      const rounds = [];
      for (let index = 0; index <= scaled(ROUND_COUNT); index += 1) {
        const { agent } = cluster.memberAt(index);
        rounds.push({
          event: await eventMs(log, agent, `deploy-${index}`, []),
          uncoalesced: await eventMs(log, agent, `purge-${index}`, ["-coalesce=false"]),
          join: await joinMs(log, agent, `joiner-${index}`),
        });
      }
      const samples = rounds.slice(1);
      return {
        "handler-event": samples.map((round) => round.event),
        "handler-uncoalesced": samples.map((round) => round.uncoalesced),
        "handler-join": samples.map((round) => round.join),
      };
    });
  },
};

async function eventMs(
  log: string,
  sender: AgentProcess,
  name: string,
  flags: readonly string[],
): Promise<number> {
  const startMs = await startSample(log);
  const { exitCode, stdout, stderr } = await sender.command(sender.program, [
    "event",
    ...flags,
    name,
  ]);
  if (exitCode !== 0) throw new Error(`serf event failed: ${stdout}${stderr}`);
  return untilHandled(log, name, startMs);
}

async function joinMs(log: string, seed: AgentProcess, node: string): Promise<number> {
  const startMs = await startSample(log);
  const joiner = await AgentProcess.start(seed.program, { node, flags: [`-join=${seed.bind}`] });
  try {
    return await untilHandled(log, node, startMs);
  } finally {
    // A crash would be detected during a later sample, and extend its coalescing window.
    await joiner.kill("SIGINT");
  }
}

/** Waits for a random point in a gossip round, empties the log, and returns the Unix time. */
async function startSample(log: string): Promise<number> {
  await wait(GOSSIP_INTERVAL_MS * (1 + Math.random()));
  writeFileSync(log, "");
  return Date.now();
}

/** Returns the time from `startMs` until the last handler for this event or member has started. */
async function untilHandled(log: string, name: string, startMs: number): Promise<number> {
  while (Date.now() < startMs + PROPAGATION_TIMEOUT_MS) {
    await wait(POLL_MS);
    const runs = readFileSync(log, "utf8").matchAll(new RegExp(`^${name} (\\S+) (\\d+)\n`, "gm"));
    const byMember = new Map(Array.from(runs, ([, member, atMs]) => [member, Number(atMs)]));
    if (byMember.size === MEMBER_COUNT) return Math.max(...byMember.values()) - startMs;
  }
  return PROPAGATION_TIMEOUT_MS;
}
