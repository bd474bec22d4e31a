/** Measures how long a graceful leave takes to reach all members during a rolling restart. */
import { BenchCluster } from "../bench-cluster.ts";
import { GONE_LIMIT_MS } from "../metric-definitions.ts";
import { wait, type Measurement } from "./measurement.ts";

const MEMBER_COUNT = 9;
const LEAVER_COUNT = 3;
/** The time from a join to the next leave. It is too short for a member to probe all its peers. */
const PAUSE_MS = 2_000;

export const leave: Measurement = {
  name: "leave",
  runs: 7,
  runSeconds: 3 * (2 + LEAVER_COUNT * (2 + PAUSE_MS / 1_000)) + LEAVER_COUNT * 2,
  measure: ({ program, scaled }) =>
    BenchCluster.during({ program, memberCount: MEMBER_COUNT }, async (cluster) => {
      const times: number[] = [];
      for (const member of cluster.members.slice(-LEAVER_COUNT)) {
        await wait(scaled(PAUSE_MS));
        // The leaving member also logs its own leave.
        const line = new RegExp(`EventMemberLeave.*: ${member.agent.node} `);
        const stop = (): Promise<void> => member.client.leave();
        times.push(await cluster.untilLogged(line, MEMBER_COUNT, GONE_LIMIT_MS, stop));
        await cluster.restart(member);
      }
      return { leave: times };
    }),
};
