import { workload } from "@x/test-support";
import { describe, expect, it } from "vitest";
import { createTestNetwork } from "@x/serf/testing";

const NAMES = ["web-1", "web-2", "web-3", "web-4", "web-5", "web-6"] as const;
const FAST = { probeIntervalMs: 200, probeTimeoutMs: 100 };

describe.each([FAST, { probeIntervalMs: 500, probeTimeoutMs: 250 }, { suspicionMultiplier: 8 }])(
  "a rolling change to %j",
  (swim) => {
    it.each(workload({ local: [3], full: [1, 3, 5] }))(
      "keeps members in agreement about a flapping member when %i use the new settings",
      async (count) => {
        await using network = createTestNetwork({ latencyMs: 1 });
        const members = [...(await network.startCluster(NAMES))].slice(0, -1);
        for (const [index, name] of NAMES.slice(0, count).entries()) {
          network.crash(name);
          members[index] = await network.start({ name, swim, join: "web-6" });
          await network.advance(3_000);
        }
        const statuses = () => [...new Set(members.map((each) => each.member("web-6")?.status))];

        for (const expected of ["alive", "alive", "alive", "failed"]) {
          network.pause("web-6");
          await network.until(() => !statuses().includes("alive"));
          network.resume("web-6");
          await network.advance(10_000);
          expect(statuses()).toEqual([expected]);
        }

        await network.advance(30_000);
        expect(statuses()).toEqual(["alive"]);
      },
    );
  },
);
