import { workload } from "@x/test-support";
import { describe, expect, it } from "vitest";
import { EventLoadCluster } from "./support/event-load-cluster.ts";

describe("an event from an eager member in a cluster that also uses standard gossip", () => {
  it.each([
    { memberCount: 16, everyNth: 2 },
    { memberCount: 16, everyNth: 4 },
    { memberCount: 16, everyNth: 16 },
    { memberCount: workload({ local: 20, full: 40 }), everyNth: 5 },
  ])(
    "reaches all $memberCount members within 10 ms when 1 in $everyNth is eager",
    ({ memberCount, everyNth }) => {
      const usesStandardGossip = (name: string): boolean => Number(name.slice(1)) % everyNth !== 0;
      const load = new EventLoadCluster(memberCount, 1, (name) => ({
        eagerGossip: !usesStandardGossip(name),
      }));

      load.sendEvents(
        1,
        16,
        load.names.filter((name) => !usesStandardGossip(name)),
      );

      expect(load.timesToAll().at(-1)).toBeLessThanOrEqual(10);
    },
  );
});
