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

it.each([1, 2, 3])(
  "members that leave a new cluster together are all listed as left (seed %i)",
  async (seed) => {
    await using network = createTestNetwork({ seed, latencyMs: 100 });
    const members = [await network.start({ name: "web-0" })];
    while (members.length < 20) {
      await network.advance(250);
      members.push(await network.start({ name: `web-${members.length}`, retryJoin: ["web-0"] }));
    }
    await network.advance(5_000);

    const leavers = members.splice(2);
    await network.until(Promise.all(leavers.map((each) => each.leave().then(() => each.close()))));
    await network.advance(10_000);

    for (const member of members) {
      expect(member.members.filter(({ status }) => status === "left")).toHaveLength(18);
    }
  },
);
