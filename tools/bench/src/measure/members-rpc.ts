/** Measures `members` calls, one at a time, to an agent that knows 16 members. */
import { BenchCluster } from "../bench-cluster.ts";
import { wait, type Measurement } from "./measurement.ts";
import { RawRpc, rpcRequest } from "./raw-rpc.ts";

const CALL_COUNT = 10_000;
const SETTLE_MS = 2_000;

export const memberCalls: Measurement = {
  name: "member-calls",
  runs: 2,
  runSeconds: 2 * (2 + SETTLE_MS / 1_000 + 4),
  measure: ({ program, scaled }) =>
    BenchCluster.during({ program, memberCount: 16 }, async (cluster) => {
      await wait(scaled(SETTLE_MS));
      const rpc = await RawRpc.connect(cluster.first.agent.rpcPort);
      const request = rpcRequest("members");
      const answerBytes = await rpc.answerBytes(request);
      const requests = Array.from({ length: scaled(CALL_COUNT) }, () => request);
      const rate = (): Promise<number> => rpc.rate(requests, answerBytes, 1);
      // Discard a warm-up batch, because long-running clients see the steady-state rate.
      await rate();
      const calls = [await rate(), await rate()];
      rpc.close();
      return { calls };
    }),
};
