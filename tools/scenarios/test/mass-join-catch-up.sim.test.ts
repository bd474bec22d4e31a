import { workload } from "@x/test-support";
import { describe, expect, it } from "vitest";
import { Cluster } from "../src/cluster.ts";

const MEMBERS = 60;

describe("members that join simultaneously", () => {
  // With these regression seeds, join broadcasts hit their retransmit limit before they reach every
  // member. Without a catch-up push/pull, seed 23 would wait 22 s for a periodic push/pull.
  it.each(workload({ local: [23], full: [10, 23, 42, 48, 52] }))(
    "converge within two seconds (seed %i)",
    (seed) => {
      const cluster = new Cluster({ seed, layer: "serf", digest: false, keepEvents: 8 });
      cluster.addMany(MEMBERS);
      cluster.simulation.runFor(500);
      const startMs = cluster.nowMs;
      for (let index = 1; index < MEMBERS; index += 1) cluster.join(`m${index}`, "m0");

      cluster.simulation.runUntil(() => cluster.views.allAgree, { withinMs: 60_000, everyMs: 10 });

      expect(cluster.nowMs - startMs).toBeLessThanOrEqual(2_000);
    },
  );
});
