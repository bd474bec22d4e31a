import { describe, expect, it } from "vitest";
import type { QueryParameters } from "../../src/queries/query-parameters.ts";
import { Cluster } from "../support/cluster.ts";

describe("a direct query", () => {
  /** Queries m1, which responds `afterMs` after the query was sent. Returns who has responded. */
  function ask(cluster: Cluster, afterMs: number): string[] {
    const responders: string[] = [];
    const parameters: QueryParameters = { filterNodes: ["m1"], timeoutMs: 5_000 };
    const listener = { handleResponse: (from: string) => void responders.push(from) };
    cluster.call("m0", (core, nowMs) => core.query("load", "", parameters, listener, nowMs));
    cluster.simulation.runFor(afterMs);
    for (const { event } of cluster.told)
      if (event.kind === "query") cluster.call("m1", () => event.respond("0.42"));
    cluster.simulation.runFor(5_000);
    return responders;
  }

  it("opens no TCP connection merely because the path is slow", () => {
    const cluster = new Cluster({
      seed: 1,
      memberCount: 2,
      swim: { pushPullIntervalMs: 0 },
    }).form();
    const { simulation } = cluster;
    simulation.impair({ from: ["m1"], to: ["m0"], extraLatencyMs: 300 });
    const before = simulation.traffic("m1").streamsDialled;

    expect(ask(cluster, 50)).toEqual(["m1"]);
    expect(simulation.traffic("m1").streamsDialled - before).toBe(0);
  });

  it.each([50, 300, 1_000])(
    "gets a response that takes %i ms if the target cannot send UDP",
    (afterMs) => {
      const cluster = new Cluster({ seed: 1, memberCount: 2 }).form();
      cluster.simulation.impair({ from: ["m1"], to: ["m0"], datagramLossRatio: 1 });

      expect(ask(cluster, afterMs)).toEqual(["m1"]);
    },
  );
});

it("the hidden acks of a burst of queries do not overflow the socket buffer", () => {
  const cluster = new Cluster({ seed: 1, memberCount: 20 }).form();

  for (let count = 0; count < 60; count += 1)
    cluster.call("m0", (core, nowMs) => core.query("load", "", {}, {}, nowMs));
  cluster.simulation.runFor(1_000);

  expect(cluster.simulation.traffic("m0").datagramsOverflowed).toBe(0);
});
