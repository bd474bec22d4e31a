/**
 * A client sends events to one of two agents as fast as it answers. Measures what
 * they cost, and how many the other agent delivers.
 *
 * A single agent has nobody to tell, so only a pair shows what an event costs.
 */
import { BenchCluster } from "../bench-cluster.ts";
import { cpuMs } from "../process-figures.ts";
import { wait, type Measurement } from "./measurement.ts";
import { eventRequest, RawRpc } from "./raw-rpc.ts";

const eventCount = 50_000;
const inFlight = 500;
/** If nothing new arrives for this time, the rest is lost. */
const quietMs = 2_000;

export const flood: Measurement = {
  name: "flood",
  runs: 7,
  async measure(program, flags) {
    const cluster = await BenchCluster.start({
      program,
      memberCount: 2,
      flags: ["-log-level=WARN", ...flags],
    });
    try {
      const { agent } = cluster.first;
      const other = await RawRpc.connect(cluster.memberAt(1).agent.rpcPort);
      const delivered = await other.countEvents();
      const rpc = await RawRpc.connect(agent.rpcPort);
      const answerBytes = await rpc.answerBytes(eventRequest("first"));
      const requests = Array.from({ length: eventCount }, (_, index) => eventRequest(`e${index}`));
      const cpuBefore = cpuMs(agent.pid);
      await rpc.rate(requests, answerBytes, inFlight);
      // Until the events have left its queue, their cost is not complete.
      for (let before = -1; before !== delivered(); await wait(quietMs)) before = delivered();
      const cpu = cpuMs(agent.pid) - cpuBefore;
      rpc.close();
      other.close();
      return {
        "CPU per 10,000 events, one of two agents, ms": [(cpu * 10_000) / eventCount],
        "of 50,000 events, delivered by the other agent": [delivered()],
      };
    } finally {
      await cluster.close();
    }
  },
};
