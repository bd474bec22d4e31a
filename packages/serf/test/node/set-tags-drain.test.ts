import { describe, expect, it } from "vitest";
import { announceService, startSerf } from "@x/serf/node";
import { endDrain, startDrain } from "@x/serf/services";
import { createTestNetwork } from "@x/serf/testing";
import { startSerfThread } from "@x/serf/thread";

describe.each([
  ["the main thread", startSerf],
  ["a worker thread", startSerfThread],
])("setTags in %s", (_, start) => {
  const options = { name: "web-1", bind: "127.0.0.1:0", tags: { old: "1" } };

  it("keeps all drains, until they are ended on purpose", async () => {
    await using serf = await start(options);
    await serf.updateTags(startDrain({ reason: "new disk" }));
    await serf.updateTags(startDrain({ service: "web", reason: "deploy" }));

    await serf.setTags({ load: "3" });

    const drains = { "serf.drain": "new disk", "serf.drain.web": "deploy" };
    expect(serf.localMember.tags).toEqual({ load: "3", ...drains });
    await serf.updateTags(endDrain("web"));
    expect(serf.localMember.tags).toEqual({ load: "3", "serf.drain": "new disk" });
    await serf.setTags({ load: "4" }, { mayEndDrain: true });
    expect(serf.localMember.tags).toEqual({ load: "4" });
  });

  it("replaces a drain's reason if it is given that tag", async () => {
    await using serf = await start(options);
    await serf.updateTags(startDrain({ reason: "new disk" }));

    await serf.setTags({ "serf.drain": "new kernel" });

    expect(serf.localMember.tags).toEqual({ "serf.drain": "new kernel" });
  });

  it("follows a change of the drain that has not been awaited", async () => {
    await using serf = await start(options);

    await Promise.all([serf.updateTags(startDrain()), serf.setTags({ load: "1" })]);
    expect(serf.localMember.tags).toEqual({ load: "1", "serf.drain": "maintenance" });
    await Promise.all([serf.updateTags(endDrain()), serf.setTags({ load: "2" })]);
    expect(serf.localMember.tags).toEqual({ load: "2" });
  });
});

it("setTags keeps the drain of a graceful shutdown", async () => {
  await using network = createTestNetwork();
  const [serf, peer] = await network.startCluster(["web-1", "balancer"]);
  const web = { name: "web", port: 80, drainMs: 30_000 };
  const stop = await network.until(announceService(serf, web));
  const stopped = stop();
  const seenTags = () => peer.member("web-1")?.tags ?? {};
  await network.until(() => "serf.drain" in seenTags());

  await network.until(serf.setTags({ load: "3" }));

  await network.until(() => "load" in seenTags());
  expect(seenTags()).toHaveProperty(["serf.drain"]);
  await network.until(stopped, { withinMs: 60_000 });
});
