import { createTestNetwork } from "@x/serf/testing";
import { expect, it } from "vitest";

it.each([1, 2, 3])(
  "a leaving member hands its event to an eager peer when its only partner has left (seed %i)",
  async (seed) => {
    const network = createTestNetwork({ seed, latencyMs: 1 });
    const swim = { pushPullIntervalMs: 0 };
    const delivered: string[] = [];
    const partner = await network.start({ name: "partner", swim });
    const job = await network.start({ name: "job", join: "partner", swim });
    await network.start({
      name: "stays",
      join: "partner",
      swim,
      onEvent: (event) => void (event.kind === "user" && delivered.push(event.name)),
    });
    await network.advance(10_000);
    await network.until(partner.leave());
    await partner.close();

    network.lossRatio = 1;
    job.userEvent("deploy");
    const leaving = job.leave();
    await network.advance(1_000);
    network.lossRatio = 0;
    await network.until(leaving);
    await job.close();

    expect(delivered).toEqual(["deploy"]);
    await network.close();
  },
);
