/** What handlers see if the coalescing window is shorter than a gossip round. */
import { workload } from "@x/test-support";
import { describe, expect, it } from "vitest";
import { QuietCluster } from "../support/quiet-cluster.ts";

const PERIODS = { quiescentPeriodMs: 50, coalescePeriodMs: 150 };

describe.each(workload({ local: [1], full: [1, 2, 3, 4, 5] }))(
  "coalescing for 50 ms, seed %i",
  (seed) => {
    const create = (memberCount = 0): QuietCluster =>
      new QuietCluster({
        seed,
        memberCount,
        network: { latency: { kind: "uniform", minMs: 1, maxMs: 80 } },
        options: { memberCoalesce: PERIODS, userCoalesce: PERIODS },
      });

    it("reports each member of a mass join once, in batches", () => {
      const cluster = create(16).form().wait(5);

      for (const by of cluster.names) {
        for (const about of cluster.names)
          expect(cluster.story(by, about)).toEqual(["member-join"]);
      }
      expect(cluster.told.length).toBeLessThan(cluster.names.length ** 2);
    });

    it("reports one failure and one return for the other side of a partition", () => {
      const cluster = create(6).form().wait(5);
      const side = cluster.names.slice(3);

      cluster.simulation.partition([side]).forMs(120_000);
      cluster.wait(240);

      for (const by of cluster.names) {
        for (const about of cluster.names) {
          const outage =
            side.includes(by) === side.includes(about) ? [] : ["member-failed", "member-join"];
          expect(cluster.story(by, about)).toEqual(["member-join", ...outage]);
        }
      }
    });

    it("reports a leave to every member, including the one that leaves, and no failure", () => {
      const cluster = create(6).form().wait(5).leave("m3").wait(30);

      for (const by of cluster.names)
        expect(cluster.story(by, "m3")).toEqual(["member-join", "member-leave"]);
    });

    it("delivers only the newest of the deploys that a restarted member has missed", () => {
      const cluster = create().startAll("a", "b", "c", "d").stop("d");
      for (const [index, sender] of ["a", "b", "c", "b", "a"].entries())
        cluster.deploy(sender, `v${index + 1}`, { coalesce: true });

      cluster.start("d").wait(60);

      expect(cluster.ran("d")).toBe("v5");
    });
  },
);
