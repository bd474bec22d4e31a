/** Measures the throughput of sequential `members` RPC calls to an agent in a 16-member cluster. */
import { BenchCluster } from "../bench-cluster.ts";
import { wait, type Measurement } from "./measurement.ts";
import { RawRpc, rpcRequest } from "./raw-rpc.ts";

const CALL_COUNT = 10_000;
const SETTLE_MS = 2_000;

export const memberCalls: Measurement = {
  name: "member-calls",
  runs: 2,
  runSeconds: 3 * (2 + SETTLE_MS / 1_000 + 4),
  measure: ({ program, scaled }) =>
    BenchCluster.during({ program, memberCount: 16 }, async (cluster) => {
      await wait(scaled(SETTLE_MS));
      const rpc = await RawRpc.connect(cluster.first.agent.rpcPort);
      const request = rpcRequest("members");
      const responseBytes = await rpc.responseBytes(request);
      const requests = Array.from({ length: scaled(CALL_COUNT) }, () => request);
      const rate = (): Promise<number> => rpc.rate(requests, responseBytes, 1);
      // Discard the first batch as a warm-up, so that the result is the steady-state rate that a
      // long-running client would see.
      await rate();
      const calls = [await rate(), await rate()];
      rpc.close();
      return { calls };
    }),
};
