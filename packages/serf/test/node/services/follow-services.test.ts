import { once } from "node:events";
import { describe, expect, it } from "vitest";
import { announceService } from "@x/serf/node";
import { followServices } from "@x/serf/services/node";
import { createTestNetwork } from "@x/serf/testing";

describe("followServices", () => {
  it("waits for readiness only within waitMs", async () => {
    await using network = createTestNetwork();
    const serf = await network.start({ name: "app", retryJoin: () => [] });
    const startMs = serf.clock.nowMs();

    const { state } = await network.until(followServices(serf, { waitMs: 2_000 }));

    expect([state, serf.clock.nowMs() - startMs]).toEqual(["unknown", expect.closeTo(2_000, -2)]);
  });

  it.each([{}, { waitMs: 2_000 }])(
    "resolves with %j although no test advances the clock",
    async (options) => {
      await using network = createTestNetwork();
      const serf = await network.start({ name: "app", retryJoin: "seed", onRetryJoin() {} });

      const services = await followServices(serf, options);
      expect(services.state).toBe("unknown");

      await network.start({ name: "seed", tags: { "service.web": "80:passing" } });
      await network.until(() => services.state === "complete");
      expect([...services.serviceNames()]).toEqual(["web"]);
    },
  );

  it("waits for a late seed while the test advances the clock", async () => {
    await using network = createTestNetwork();
    const serf = await network.start({
      name: "app",
      retryJoin: "seed",
      onRetryJoin() {},
      retryJoinIntervalMs: 1_000,
    });
    const names = followServices(serf).then((services) => [...services.serviceNames()]);

    await network.advance(3_000);
    // On a slow machine, steps that take no virtual time still take real time.
    for (let step = 0; step < 120; step += 1) {
      await network.advance(0);
      for (const endMs = performance.now() + 1.5; performance.now() < endMs;);
    }
    await network.start({ name: "seed", tags: { "service.web": "80:passing" } });

    expect(await network.until(names)).toEqual(["web"]);
  });

  it("counts a listener once if it subscribes twice", async () => {
    await using network = createTestNetwork();
    const [serf, peer] = await network.startCluster(["app", "peer"]);
    const services = await followServices(serf);
    let callCount = 0;
    const listener = (): void => void (callCount += 1);
    services.subscribe(listener);
    const unsubscribe = services.subscribe(listener);

    for (const name of ["web", "db"]) {
      await network.until(announceService(peer, { name, port: 80 }));
      await network.advance(10_000);
      unsubscribe();
    }

    expect(callCount).toBe(1);
  });

  it("warns about unknown options", async () => {
    await using network = createTestNetwork();
    const serf = await network.start({ name: "app", retryJoin: undefined });
    const warned = once(process, "warning");

    await followServices(serf, { log: console, timeout: 1 } as object);

    expect(String(await warned)).toContain("followServices ignores log, timeout");
  });
});
