import { describe, expect, it } from "vitest";
import type { QueryParameters } from "../../src/queries/query-parameters.ts";
import { Cluster } from "../support/cluster.ts";

/**
 * Sends a query from m0, and restarts m1 without a snapshot after it has received the query but
 * before it responds. Returns how many times m1 received the query across both processes.
 */
function runCountAfterRestart(name: string, parameters: QueryParameters): number {
  const cluster = new Cluster({ seed: 1, memberCount: 4 }).form();
  const { simulation } = cluster;
  const options = { ...parameters, timeoutMs: 30_000 };
  cluster.call("m0", (core, nowMs) => core.query(name, "v2", options, {}, nowMs));
  simulation.runFor(4_000);
  simulation.crash("m1");
  cluster.restart("m1");
  cluster.join("m1", "m0");
  simulation.runFor(30_000);
  return cluster.told.filter(
    (observed) => observed.name === "m1" && observed.event.kind === "query",
  ).length;
}

describe.each([
  { kind: "direct", filter: { filterNodes: ["m1"] } },
  { kind: "gossiped", filter: {} },
])("a $kind query whose target restarts before it responds", ({ filter }) => {
  it.each([true, false])("runs once (ack: %s)", (ack) => {
    expect(runCountAfterRestart("upgrade", { ...filter, ack })).toBe(1);
  });

  it("reaches the new process if it is a built-in query", () => {
    expect(runCountAfterRestart("serf.version", { ...filter, ack: true })).toBe(2);
  });
});
