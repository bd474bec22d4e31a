/** Measures how soon new members agree, and how soon they notice that one of them is gone. */
import { BenchCluster } from "../bench-cluster.ts";
import { GONE_LIMIT_MS } from "../figures.ts";
import { wait, type Measurement } from "./measurement.ts";

const MEMBER_COUNT = 16;
const SETTLE_MS = 3_000;

export const failures: Measurement = {
  name: "failures",
  runs: 4,
  // A failure is known after about 7 s.
  runSeconds: 2 * (2 + 2 * (SETTLE_MS / 1_000 + 7)),
  measure: ({ program, scaled }) =>
    BenchCluster.during(
      { program, memberCount: MEMBER_COUNT, isJoinTimed: true },
      async (cluster) => {
        /** Signals the last of the members that still run. */
        const goneMs = async (signal: NodeJS.Signals, otherCount: number): Promise<number> => {
          await wait(scaled(SETTLE_MS));
          const { agent } = cluster.memberAt(otherCount);
          const line = new RegExp(`EventMemberFailed: ${agent.node} `);
          return cluster.untilLogged(line, otherCount, GONE_LIMIT_MS, () => agent.signal(signal));
        };
        const killedMs = await goneMs("SIGKILL", MEMBER_COUNT - 1);
        const frozenMs = await goneMs("SIGSTOP", MEMBER_COUNT - 2);
        // A client waits for its agent when it closes.
        await cluster.memberAt(MEMBER_COUNT - 2).agent.kill();
        return { join: [cluster.joinedMs], killed: [killedMs], frozen: [frozenMs] };
      },
    ),
};
