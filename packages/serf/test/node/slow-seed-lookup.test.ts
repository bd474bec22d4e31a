/** Tests joins in which some lookups are slow, for both SWIM and Serf members. */
import { startSerf } from "@x/serf/node";
import { createTestNetwork } from "@x/serf/testing";
import { type AddressOutcome, startSwim } from "@x/swim/node";
import { createTestNetwork as createSwimNetwork } from "@x/swim/testing";
import { describe, expect, it, onTestFinished } from "vitest";

type Network = ReturnType<typeof createTestNetwork> | ReturnType<typeof createSwimNetwork>;

/** Returns options for a member whose lookup of `HOST.slow` resolves `HOST` after 12 s. */
function withSlowLookups(network: Network) {
  const transport = network.transport("self");
  const { simulation } = transport;
  if (simulation === undefined) throw new Error("the transport is not simulated");
  const original = { ...simulation };
  const lookups = { slowCount: 0 };
  Object.assign(simulation, {
    async resolve(text: string) {
      if (text.endsWith(".slow")) {
        lookups.slowCount += 1;
        await new Promise<void>((resolve) => network.clock.startTimer(resolve, 12_000));
      }
      return original.resolve(text.replace(".slow", "")).map((target) => ({ ...target, text }));
    },
  });
  return { lookups, options: { name: "self", transport } };
}

describe.each(["swim", "serf"])("a join of a %s member", (layer) => {
  async function setUp(peers = ["a", "b"]) {
    const network = layer === "swim" ? createSwimNetwork() : createTestNetwork();
    const addresses: string[] = [];
    for (const name of peers) {
      addresses.push((await network.start({ name })).localMember.endpoint.address);
    }
    const { lookups, options } = withSlowLookups(network);
    const self = await (layer === "swim" ? startSwim(options) : startSerf(options));
    onTestFinished(() => self.close().then(() => network.close()));
    const names = (): string[] => self.members.map(({ name }) => name).toSorted();
    return { addresses, lookups, names, network, self };
  }

  it("contacts each seed as it resolves, and counts them all", async () => {
    const { names, network, self } = await setUp();

    const joining = self.join(["unknown.slow", "b.slow", "a"]);
    await network.advance(100);
    expect(names()).toEqual(["a", "self"]);
    await network.advance(12_000);

    expect(names()).toEqual(["a", "b", "self"]);
    expect(await joining).toBe(2);
  });

  it("limits concurrent lookups without delaying an IP address", async () => {
    const { addresses, lookups, names, network, self } = await setUp();
    const slow = Array.from({ length: 20 }, (_, index) => `unknown${index}.slow`);

    const joining = self.join([...slow, ...addresses]);
    await network.advance(100);

    expect([names(), lookups.slowCount]).toEqual([["a", "b", "self"], 16]);
    expect(await network.until(joining)).toBe(2);
  });

  it("does not block another join while it waits for a lookup", async () => {
    const { names, network, self } = await setUp();
    const first = self.join(["a:1", "b.slow"]);
    await network.advance(100);

    const second = self.join("a");
    await network.advance(100);

    expect(names()).toEqual(["a", "self"]);
    expect(await network.until(Promise.all([first, second]))).toEqual([1, 1]);
  });

  it("reports failures in the order of the list", async () => {
    const { network, self } = await setUp();
    let outcomes: readonly AddressOutcome[] = [];
    const seeds = ["x.slow", "y", "a:1.slow", "b:2"];

    const joining = self.join(seeds, { onOutcomes: (each) => (outcomes = each) });

    await expect(network.until(joining)).rejects.toMatchObject({
      failures:
        layer === "swim"
          ? seeds.map((text) => ({ text }))
          : ["x.slow:", "y:", ":1:", ":2:"].map((part): unknown => expect.stringContaining(part)),
    });
    expect(outcomes.map(({ text }) => text)).toEqual(seeds);
  });

  it("contacts only a sample of the hosts of an SRV name", async () => {
    const hosts = Array.from({ length: 14 }, (_, index) => `host${index}`);
    const { network, self } = await setUp(hosts);
    const seeds = hosts.map((host, index) => (index < 7 ? host : `${host}.slow`));
    const listed = { origins: new Map(seeds.map((seed) => [seed, "_srv"])), isPolled: true };

    expect(await network.until(self.join(seeds, { listed }))).toBeLessThan(14);
  });

  it("contacts no more seeds after an abort", async () => {
    const { names, network, self } = await setUp();
    const controller = new AbortController();
    const joining = self.join(["a", "b.slow"], { signal: controller.signal });
    await network.advance(100);

    controller.abort(new Error("stop"));

    await expect(joining).rejects.toThrow("stop");
    await network.advance(13_000);
    expect(names()).toEqual(["a", "self"]);
  });

  it("rejects on close without waiting for a lookup", async () => {
    const { network, self } = await setUp();
    const joining = self.join(["a", "b.slow"]);
    await network.advance(100);

    await expect(Promise.all([joining, self.close()])).rejects.toThrow("start a new member");
  });
});

describe.each(["self", "a"])("a Serf member that reaches %s before a slow seed", (first) => {
  it.each([
    [true, ["new"]],
    [false, ["old", "new"]],
  ])("applies ignoreOldEvents: %s to the slow seed", async (ignoreOldEvents, expected) => {
    const network = createTestNetwork();
    await network.start({ name: "a" });
    const [b] = await network.startCluster(["b", "c"]);
    b.userEvent("old");
    await network.advance(10_000);
    const self = await startSerf(withSlowLookups(network).options);
    onTestFinished(() => network.close());
    const events = self.events();

    await network.until(self.join([first, "b.slow"], { ignoreOldEvents }));
    b.userEvent("new");
    await network.advance(60_000);
    await self.close();

    const received: string[] = [];
    for await (const event of events) if (event.kind === "user") received.push(event.name);
    expect(received).toEqual(expected);
  });
});
