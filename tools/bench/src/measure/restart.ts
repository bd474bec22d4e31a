/**
 * Measures how long a cluster needs after all its members have lost power and start again with
 * their snapshots. Either they have the address of a member that starts first, or all start at the
 * same time and find each other with their snapshots alone.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "@x/test-support";
import type { Program } from "../../../interop/src/programs.ts";
import { AgentGroup, type AgentProcess } from "../../../interop/src/agent-process.ts";
import { RESTART_LIMIT_MS } from "../metric-definitions.ts";
import { wait, type Measurement } from "./measurement.ts";

const names = Array.from({ length: 16 }, (_, index) => `m${index}`);
/** The reference writes its snapshot every half second. */
const WRITTEN_MS = 1_500;
/** A member that has missed another one hears of it at the next push/pull. */
const JOIN_LIMIT_MS = 90_000;

export const restart: Measurement = {
  name: "restart",
  runs: 3,
  // Without an address, HashiCorp's members do not agree within the limit.
  runSeconds: 2 * 7 + 2 * 3 + RESTART_LIMIT_MS / 1_000,
  measure: async ({ program }) => ({
    restart: [await restartMs(program, true)],
    "restart-alone": [await restartMs(program, false)],
  }),
};

/**
 * One restart, until all agree.
 *
 * @param hasSeed - whether the others get the address of the first member.
 */
async function restartMs(program: Program, hasSeed: boolean): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), "serf-restart-"));
  const [before, after] = [new AgentGroup(), new AgentGroup()];
  const own = (node: string): string[] => [`-snapshot=${join(folder, node)}`];
  try {
    const seed = await before.start(program, { node: "m0", flags: own("m0") });
    const join = `-join=${seed.bind}`;
    const others = await Promise.all(
      names.slice(1).map((node) => before.start(program, { node, flags: [join, ...own(node)] })),
    );
    await until("all know all", () => [seed, ...others].every(knowsAll), JOIN_LIMIT_MS);
    await wait(WRITTEN_MS);
    await before.close();

    const startMs = performance.now();
    const again = ({ node, bindPort, rpcPort }: AgentProcess): Promise<AgentProcess> => {
      const isJoining = hasSeed && node !== "m0";
      const words = isJoining ? [join, ...own(node)] : own(node);
      return after.launch(program, { node, flags: words, bindPort, rpcPort });
    };
    const first = await again(seed);
    if (hasSeed) await first.sees("Log data will now stream in");
    const restarted = [first, ...(await Promise.all(others.map(again)))];
    const isOver = (): boolean => performance.now() - startMs > RESTART_LIMIT_MS;
    await until("all know all again", () => restarted.every(knowsAll) || isOver());
    return Math.min(performance.now() - startMs, RESTART_LIMIT_MS);
  } finally {
    await before.close();
    await after.close();
    rmSync(folder, { recursive: true });
  }
}

/** Read from the log, so that the question costs the agent nothing. */
function knowsAll({ output }: AgentProcess): boolean {
  return names.every((name) => output.includes(`EventMemberJoin: ${name} `));
}
