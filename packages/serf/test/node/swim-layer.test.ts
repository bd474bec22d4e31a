import { describe, expect, it, vi } from "vitest";
import { startSerf, type StartSerfOptions } from "@x/serf/node";
import { createTestNetwork } from "@x/serf/testing";
import { Cluster } from "../support/cluster.ts";

describe("a member of Serf", () => {
  it("does not go on after a fault in its own hooks", () => {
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
    "leaves together with all others in time, eagerGossip %s",
    async (eagerGossip) => {
      for (let seed = 1; seed <= 5; seed += 1) {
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

  it("is told that its key is not set", async () => {
    using warned = vi.spyOn(process, "emitWarning").mockReturnValue();

    await (await startSerf({ bind: "127.0.0.1:0", encryptKey: undefined as never })).close();

    expect(warned.mock.calls).toMatchObject([[expect.stringContaining("runs unencrypted"), {}]]);
  });

  it("is told that a port belongs into bind", async () => {
    using warned = vi.spyOn(process, "emitWarning").mockReturnValue();

    await (await startSerf({ bind: "127.0.0.1:0", port: 7001 } as StartSerfOptions)).close();

    expect(warned.mock.calls).toMatchObject([[expect.stringContaining("did you mean bind"), {}]]);
  });
});
