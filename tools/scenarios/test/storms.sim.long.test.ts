import { describe, expect, it } from "vitest";
import {
  eventsAtOnce,
  installKey,
  newDocument,
  queryToAll,
  rollingDeploy,
} from "../src/storms/storm-scenarios.ts";
import { InstrumentedCluster } from "../src/storms/instrumented-cluster.ts";

function formed(memberCount: number): InstrumentedCluster {
  return new InstrumentedCluster({ memberCount, seed: 1, gossip: "default" });
}

describe("members that react to the same update", () => {
  it("do not overflow one member's socket buffer in a cluster of 700", async () => {
    const storm = formed(700);

    expect(queryToAll(storm)).toMatchObject({ acks: 700, answers: 700, dropped: 0 });
    expect(installKey(storm)).toMatchObject({ replies: 700, dropped: 0 });
    expect(await newDocument(storm)).toMatchObject({ served: 699, dropped: 0 });
  });

  it("flush pending acks before shutting down", () => {
    const storm = formed(100);
    const stopping = new Set<string>();
    storm.listener = (name, { kind }) => void (kind === "query" && stopping.add(name));
    const query = storm.call("m0", (serf, nowMs) =>
      serf.query("load", undefined, { ack: true }, {}, nowMs),
    );
    storm.simulation.runUntil(() => stopping.size === 100, { withinMs: 100, everyMs: 1 });
    stopping.delete("m0");
    expect(query.missing()).not.toEqual([]);

    for (const name of stopping) storm.call(name, (serf, nowMs) => serf.shutdown(nowMs));
    storm.simulation.runFor(30);

    expect(query.missing()).toEqual([]);
  });

  it("start no extra push/pull during a rolling deploy", () => {
    expect(rollingDeploy(formed(100)).extraExchanges).toBe(0);
  });

  it("batch simultaneous events into fewer datagrams without losing any", () => {
    const { lastMs, peak } = eventsAtOnce(formed(100), 99);

    expect(peak).toBeLessThan(66);
    expect(lastMs).toBeLessThan(1_000);
  });
});
