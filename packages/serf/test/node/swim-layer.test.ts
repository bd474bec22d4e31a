import { workload } from "@x/test-support";
import { describe, expect, it, vi } from "vitest";
import { startSerf, type StartSerfOptions } from "@x/serf/node";
import { createTestNetwork } from "@x/serf/testing";
import { Cluster } from "../support/cluster.ts";

describe("a Serf member", () => {
  it("propagates an exception from its SWIM delegate", () => {
    const measure = (quantity: string): void => {
      if (quantity === "coordinate-moved-ms") throw new Error("a bug");
    };
    const cluster = new Cluster({ seed: 1, memberCount: 2, environmentOf: () => ({ measure }) });

    expect(() => {
      cluster.form();
      cluster.simulation.runFor(5_000);
    }).toThrow("a bug");
  });

  it.each([true, false])(
    "does not time out when all members leave at once, eagerGossip %s",
    async (eagerGossip) => {
      for (let seed = 1; seed <= workload({ local: 2, full: 5 }); seed += 1) {
        await using network = createTestNetwork({ seed, latencyMs: 1 });
        const kinds: string[] = [];
        const onReport = ({ kind }: { readonly kind: string }): void => void kinds.push(kind);
        const members = await network.startCluster(["ann", "ben", "eve"], {
          onReport,
          swim: { eagerGossip },
        });
        await network.advance(5_000);

        await network.until(Promise.all(members.map((one) => one.leave().then(() => one.close()))));

        expect(kinds).not.toContain("leave-timed-out");
      }
    },
  );

  it("warns if encryptKey is explicitly undefined", async () => {
    using warned = vi.spyOn(process, "emitWarning").mockReturnValue();

    await (await startSerf({ bind: "127.0.0.1:0", encryptKey: undefined as never })).close();

    expect(warned.mock.calls).toMatchObject([[expect.stringContaining("runs unencrypted"), {}]]);
  });

  it("suggests `bind` when given a `port` option", async () => {
    using warned = vi.spyOn(process, "emitWarning").mockReturnValue();

    await (await startSerf({ bind: "127.0.0.1:0", port: 7001 } as StartSerfOptions)).close();

    expect(warned.mock.calls).toMatchObject([[expect.stringContaining("did you mean bind"), {}]]);
  });
});
