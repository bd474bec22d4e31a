/** Measures how long a graceful leave takes to reach all members. */
import { BenchCluster } from "../bench-cluster.ts";
import { GONE_LIMIT_MS } from "../metric-definitions.ts";
import { wait, type Measurement } from "./measurement.ts";

const MEMBER_COUNT = 9;
const LEAVER_COUNT = 3;
/**
 * The wait before the first leave. It is long enough for every member to probe all other members.
 */
const SETTLE_MS = 15_000;
const PAUSE_MS = 2_000;

export const leave: Measurement = {
  name: "leave",
  runs: 1,
  runSeconds: 3 * (2 + (SETTLE_MS + LEAVER_COUNT * PAUSE_MS) / 1_000) + LEAVER_COUNT * 2,
  measure: ({ program, scaled }) =>
    BenchCluster.during({ program, memberCount: MEMBER_COUNT }, async (cluster) => {
      await wait(scaled(SETTLE_MS));
      const times: number[] = [];
      for (let count = MEMBER_COUNT; times.length < LEAVER_COUNT; count -= 1) {
        await wait(scaled(PAUSE_MS));
        const { agent, client } = cluster.memberAt(count - 1);
        // `count` is the current cluster size. It includes the leaving member, which also logs its
        // own leave.
        const line = new RegExp(`EventMemberLeave.*: ${agent.node} `);
        times.push(await cluster.untilLogged(line, count, GONE_LIMIT_MS, () => client.leave()));
      }
      return { leave: times };
    }),
};
