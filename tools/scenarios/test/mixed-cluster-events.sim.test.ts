import { describe, expect, it } from "vitest";
import { EventLoadCluster } from "./support/event-load-cluster.ts";

describe("in a cluster with plain members, an event of a prompt one", () => {
  it.each([
    { memberCount: 16, everyNth: 2 },
    { memberCount: 16, everyNth: 4 },
    { memberCount: 16, everyNth: 16 },
    { memberCount: 40, everyNth: 5 },
  ])(
    "reaches all without a round: $memberCount members, one in $everyNth prompt",
    ({ memberCount, everyNth }) => {
      const isPlain = (name: string): boolean => Number(name.slice(1)) % everyNth !== 0;
      const talking = new EventLoadCluster(memberCount, 1, isPlain);
      // In this time each member has pinged each other, which shows its policy.
      talking.cluster.simulation.runFor(2 * memberCount * 1_000);

      talking.sendEvents(
        1,
        16,
        talking.names.filter((name) => !isPlain(name)),
      );

      expect(talking.timesToAll().at(-1)).toBeLessThanOrEqual(10);
    },
  );
});
