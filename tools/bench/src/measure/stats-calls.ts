/** Measures `stats` calls, which monitoring makes again and again, on one connection. */
import { BenchCluster } from "../bench-cluster.ts";
import type { Measurement } from "./measurement.ts";
import { RawRpc, rpcRequest } from "./raw-rpc.ts";

const warmUpCalls = 10_000;
const calls = 20_000;

export const statsCalls: Measurement = {
  name: "stats-calls",
  runs: 9,
  async measure(program, flags) {
    const cluster = await BenchCluster.start({ program, memberCount: 2, flags });
    try {
      const rpc = await RawRpc.connect(cluster.first.agent.rpcPort);
      const request = rpcRequest("stats");
      const rate = async (count: number, inFlight: number): Promise<number> => {
        const requests = Array.from({ length: count }, () => request);
        return rpc.rate(requests, await rpc.answerBytes(request), inFlight);
      };
      await rate(warmUpCalls, 1);
      const single = await rate(calls, 1);
      const pipelined = await rate(calls, 100);
      rpc.close();
      return {
        "`stats` calls per second, 2 members": [single],
        "`stats` calls per second, pipelined": [pipelined],
      };
    } finally {
      await cluster.close();
    }
  },
};
