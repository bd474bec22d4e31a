import { describe, expect, it } from "vitest";
import { QuietCluster } from "../support/quiet-cluster.ts";

describe("a member that returns through a restarted seed, which holds no events,", () => {
  function returnThroughSeed(): QuietCluster {
    const cluster = new QuietCluster().startAll("seed", "web-1", "web-2", "web-3");
    cluster.deploy("seed", "v1").stop("web-1").deploy("web-2", "v2").deploy("seed", "v3");
    cluster
      .stop("seed")
      .start("seed", { seeds: ["web-2"] })
      .wait(10);
    // The partition only decides which peer answers first.
    const outage = cluster.simulation.partition([["web-1", "seed"]]);
    cluster.start("web-1", { seeds: ["seed"] }).wait(0.05);
    outage.heal();
    return cluster;
  }

  it("delivers the missed events of several senders in order", () => {
    expect(returnThroughSeed().wait(70).ran("web-1")).toBe("v1 v2 v3");
  });

  it("delivers the missed events before one that is sent just after its join", () => {
    expect(returnThroughSeed().deploy("web-3", "v4").wait(70).ran("web-1")).toBe("v1 v2 v3 v4");
  });
});
