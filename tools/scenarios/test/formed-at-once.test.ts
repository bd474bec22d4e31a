import { Serf } from "@x/serf";
import { describe, expect, it } from "vitest";
import { formAtOnce } from "../src/formed-at-once.ts";

describe("formAtOnce", () => {
  it.each(["swim", "serf"] as const)(
    "creates a converged cluster that sends only probes: %s",
    (layer) => {
      const cluster = formAtOnce(40, { seed: 1, layer, digest: false });
      const before = cluster.simulation.traffic().datagramsSent;

      cluster.simulation.runFor(10_000);

      expect(cluster.believedBy("m39")).toHaveLength(40);
      expect(cluster.views.allAgree).toBe(true);
      expect(cluster.simulation.traffic().datagramsSent - before).toBeLessThan(2.1 * 40 * 10);
    },
  );

  it("creates a cluster that delivers a member's first event immediately", () => {
    let deliveredCount = 0;
    const { simulation } = formAtOnce(40, {
      seed: 1,
      layer: "serf",
      onEvent: (_, { kind }) => void (kind === "user" && (deliveredCount += 1)),
    });

    simulation.call("m7", (core, nowMs) => {
      if (core instanceof Serf) core.userEvent("deploy", undefined, { coalesce: false }, nowMs);
    });
    simulation.runFor(10);

    expect(deliveredCount).toBe(40);
  });
});
