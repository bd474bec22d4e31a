import { describe, expect, it, onTestFinished } from "vitest";
import { createTestNetwork } from "@x/serf/testing";

describe.each([true, false])("beside a single peer, with eagerGossip: %s", (eagerGossip) => {
  async function pair() {
    const network = createTestNetwork({ latencyMs: 1 });
    const swim = { eagerGossip };
    const received: string[] = [];
    await network.start({
      name: "peer",
      swim,
      onEvent: (event) => void (event.kind === "user" && received.push(event.name)),
    });
    const serf = await network.start({ name: "job", join: "peer", swim });
    onTestFinished(async () => {
      await serf.close({ onUnsent() {} });
      await network.close();
    });
    await network.advance(5_000);
    return { network, received, serf };
  }

  it("a member gossips an event that it sends on its own member-leave", async () => {
    const { network, received, serf } = await pair();
    const leaving = serf.leave();
    await network.until(() => serf.localMember.status === "left");

    serf.userEvent("goodbye");
    await network.until(leaving);
    await network.advance(1_000);

    expect(received).toEqual(["goodbye"]);
  });

  it("further leave() calls flush the events submitted after the first", async () => {
    const { network, received, serf } = await pair();
    await network.until(serf.leave());

    for (const name of "abc") serf.userEvent(name);
    await network.until(Promise.all([serf.leave(), serf.leave()]), { withinMs: 500 });
    await serf.close({ onUnsent() {} });
    await network.advance(100);

    expect(received).toEqual([..."abc"]);
  });
});
