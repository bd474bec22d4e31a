/**
 * Measures convergence after all members are killed and restarted from their snapshots. In one
 * variant, the members join a seed that starts first. In the second variant, they start
 * simultaneously and rely on their snapshots alone.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "@x/test-support";
import type { Program } from "@x/test-support/programs";
import { AgentGroup, type AgentProcess } from "@x/test-support/agent-process";
import { RESTART_LIMIT_MS } from "../metric-definitions.ts";
import { wait, type Measurement } from "./measurement.ts";

const names = Array.from({ length: 16 }, (_, index) => `m${index}`);
/** Time allowed for snapshots to reach disk. HashiCorp Serf flushes every 500 ms. */
const SNAPSHOT_FLUSH_MS = 1_500;
/**
 * Timeout for the initial cluster to converge. It is long enough for a periodic push/pull to
 * deliver a join that gossip missed.
 */
const JOIN_TIMEOUT_MS = 90_000;

export const restart: Measurement = {
  name: "restart",
  runs: 3,
  // The estimate includes all of `RESTART_LIMIT_MS`, because HashiCorp Serf times out in the
  // variant without a seed.
  runSeconds: 2 * 7 + 4 * 3 + RESTART_LIMIT_MS / 1_000,
  async measure({ program }) {
    const seeded = await timeRestart(program, true);
    const alone = await timeRestart(program, false);
    return {
      restart: [seeded.totalMs],
      "restart-last": [seeded.afterLastStartMs],
      "restart-alone": [alone.totalMs],
    };
  },
};

/** The time until a restarted cluster converges. A timeout is reported as `RESTART_LIMIT_MS`. */
interface RestartTimes {
  /** Measured from the launch of the first agent. */
  readonly totalMs: number;
  /** Measured from the last agent's startup banner, which precedes its join. */
  readonly afterLastStartMs: number;
}

/**
 * Restarts a cluster and times its convergence.
 *
 * @param hasSeed - whether the members restart with `-join` pointing at the first member.
 */
async function timeRestart(program: Program, hasSeed: boolean): Promise<RestartTimes> {
  const directory = mkdtempSync(join(tmpdir(), "serf-restart-"));
  const [before, after] = [new AgentGroup(), new AgentGroup()];
  const snapshotFlags = (node: string): string[] => [`-snapshot=${join(directory, node)}`];
  try {
    const seed = await before.start(program, { node: "m0", flags: snapshotFlags("m0") });
    const join = `-join=${seed.bind}`;
    const others = await Promise.all(
      names
        .slice(1)
        .map((node) => before.start(program, { node, flags: [join, ...snapshotFlags(node)] })),
    );
    await until("all know all", () => [seed, ...others].every(knowsAll), JOIN_TIMEOUT_MS);
    await wait(SNAPSHOT_FLUSH_MS);
    await before.close();

    const startMs = performance.now();
    const relaunch = ({ node, bindPort, rpcPort }: AgentProcess): Promise<AgentProcess> => {
      const isJoining = hasSeed && node !== "m0";
      const flags = isJoining ? [join, ...snapshotFlags(node)] : snapshotFlags(node);
      return after.launch(program, { node, flags: flags, bindPort, rpcPort });
    };
    const first = await relaunch(seed);
    if (hasSeed) await first.sees("Log data will now stream in");
    const restarted = [first, ...(await Promise.all(others.map(relaunch)))];
    const isOver = (): boolean => performance.now() - startMs > RESTART_LIMIT_MS;
    // `until` polls less often as it waits, which is too coarse for the difference of two times.
    const timeWhenAll = async (isDone: (agent: AgentProcess) => boolean): Promise<number> => {
      while (!restarted.every(isDone) && !isOver()) await wait(1);
      return performance.now();
    };
    const lastStartMs = await timeWhenAll(({ output }) => output.includes("Serf agent running!"));
    const endMs = await timeWhenAll(knowsAll);
    if (isOver()) return { totalMs: RESTART_LIMIT_MS, afterLastStartMs: RESTART_LIMIT_MS };
    return { totalMs: endMs - startMs, afterLastStartMs: endMs - lastStartMs };
  } finally {
    await before.close();
    await after.close();
    rmSync(directory, { recursive: true });
  }
}

/** Whether the agent has seen every member join. Reads the log to avoid adding RPC load. */
function knowsAll({ output }: AgentProcess): boolean {
  return names.every((name) => output.includes(`EventMemberJoin: ${name} `));
}
