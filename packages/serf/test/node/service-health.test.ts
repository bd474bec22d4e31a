import { loopback } from "@x/test-support";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import {
  announceService,
  type AnnounceServiceOptions,
  setServiceState,
  startSerf,
} from "@x/serf/node";
import { endDrain, serviceTags, startDrain } from "@x/serf/services";
import { followServices } from "@x/serf/services/node";
import { createTestNetwork } from "@x/serf/testing";
import { startSerfThread } from "@x/serf/thread";

const HOST = "ip-10-0-1-185.eu-west-1.compute.internal";

const warnings: string[] = [];
beforeEach(() => {
  warnings.length = 0;
  vi.spyOn(process, "emitWarning").mockImplementation((text) => void warnings.push(String(text)));
});
afterEach(() => void vi.restoreAllMocks());

async function cluster() {
  const network = createTestNetwork();
  const [client, serf] = await network.startCluster(["client", HOST]);
  const services = await network.until(followServices(client));
  return {
    network,
    client,
    serf,
    announce: (options: Partial<AnnounceServiceOptions> = {}) =>
      network.until(announceService(serf, { name: "web", port: 80, ...options })),
    /**
     * Advances the clock by `waitMs`, then returns the ID and state of each instance of the
     * service, as the `client` member sees them.
     */
    seenAfter: async (waitMs: number, name = "web") => {
      await network.advance(waitMs);
      return services
        .service(name)
        ?.instances.map(({ id, state, withheld }) => `${id} ${withheld ?? state}`)
        .join();
    },
  };
}

describe("a health check function", () => {
  it("changes the state after two consecutive equal results", async () => {
    const { announce, seenAfter } = await cluster();
    const results = [true, false, true, false, false, true, true];

    await announce({ check: () => results.shift() ?? true, checkIntervalMs: 10_000 });

    const seen = [await seenAfter(5_000)];
    while (results.length > 0) seen.push(await seenAfter(10_000));
    expect(seen.map((each) => each?.[4]).join("")).toBe("ppppccp");
    expect(warnings).toEqual([]);
  });

  it.each<[unknown, string]>([
    [undefined, "passing"],
    ["PONG", "passing"],
    ["warning", "warning"],
    ["critical", "critical"],
    [false, "critical"],
    [null, "critical"],
    [new Error("down"), "critical"],
    [new Response("", { status: 500 }), "critical"],
    [new Response(""), "passing"],
  ])("is announced with its first result: %j is %s", async (value, state) => {
    const { announce, serf } = await cluster();
    const setTags = vi.spyOn(serf, "setTags");

    await announce({ check: () => Promise.resolve(value) });

    expect(setTags.mock.calls.map(([tags]) => tags)).toEqual([{ "service.web": `80:${state}` }]);
  });

  it("fails if it throws, and warns once with the error", async () => {
    const { announce, seenAfter } = await cluster();

    await announce({
      check() {
        throw new Error("no database");
      },
    });

    expect(await seenAfter(10_000)).toBe("web critical");
    expect(warnings).toEqual(['the health check of "web" failed: no database']);
  });

  it("fails while it hangs, passes again afterwards, and stops when its member closes", async () => {
    const { announce, seenAfter, serf, network } = await cluster();
    const signals: AbortSignal[] = [];
    let hangs = false;
    await announce({ check: (signal) => (signals.push(signal), !hangs || new Promise(() => {})) });

    hangs = true;
    expect(await seenAfter(4_500)).toBe("web critical");
    expect(signals[1]?.aborted).toBe(true);
    hangs = false;
    expect(await seenAfter(4_000)).toBe("web passing");
    await serf.close();
    signals.length = 0;
    await network.advance(5_000);

    expect(signals).toEqual([]);
    expect(warnings).toEqual([expect.stringContaining("timed out after 1000 ms")]);
  });
});

describe("a state set by the application", () => {
  it("applies immediately, but cannot override a worse health check result", async () => {
    const { announce, seenAfter, serf } = await cluster();
    await announce({ state: "critical" });
    await announce({ name: "db", check: () => "warning", checkIntervalMs: 600_000 });

    setServiceState(serf, "db", "passing");
    expect([await seenAfter(500), await seenAfter(0, "db")]).toEqual([
      "web critical",
      "db warning",
    ]);
    setServiceState(serf, "web", "passing");
    setServiceState(serf, "db", "critical");
    expect([await seenAfter(500), await seenAfter(0, "db")]).toEqual([
      "web passing",
      "db critical",
    ]);
  });

  it("never expires", async () => {
    await using network = createTestNetwork();
    const serf = await network.start({ name: HOST });
    await network.until(announceService(serf, { name: "web", port: 80, state: "warning" }));

    // Pause the member so that simulating a whole day is cheap.
    network.pause(HOST);
    await network.advance(86_400_000);
    network.resume(HOST);
    await network.advance(1_000);

    expect(serf.localMember.tags).toEqual({ "service.web": "80:warning" });
  });

  it("is held by flap damping while it changes too often, and then released", async () => {
    const { announce, seenAfter, serf } = await cluster();
    await announce();
    const setTags = vi.spyOn(serf, "setTags");

    for (let round = 0; round < 100; round++) {
      setServiceState(serf, "web", "critical");
      setServiceState(serf, "web", "passing");
    }

    expect(await seenAfter(5_000)).toBe("web held");
    expect(await seenAfter(20_000)).toBe("web passing");
    expect(serf.localMember.tags).toEqual({ "service.web": "80:passing" });
    expect(setTags.mock.calls.length).toBeLessThan(25);
  });

  it("requires a known instance and a valid state, and is ignored after close", async () => {
    const { announce, serf } = await cluster();
    await announce();

    expect(() => setServiceState(serf, "db", "critical")).toThrow('its instance IDs are ["web"]');
    expect(() => setServiceState(serf, "web", false as never)).toThrow(
      'state must be "passing", "warning" or "critical", got false',
    );
    await serf.close();
    setServiceState(serf, "web", "critical");
    expect(warnings).toEqual([]);
  });
});

describe("several instances", () => {
  it("have their own states", async () => {
    const { announce, seenAfter, serf } = await cluster();
    await announce({ name: "admin", port: 81 });
    await Promise.all([
      announce({ id: "blue", meta: { version: "1" } }),
      announce({ id: "green", port: 8080, check: () => true }),
    ]);

    setServiceState(serf, "blue", "critical");

    expect(await seenAfter(2_000)).toBe("blue critical,green passing");
    expect(await seenAfter(0, "admin")).toBe("admin passing");
  });

  it("replace each other if they have the same ID", async () => {
    const { announce, seenAfter } = await cluster();
    await announce({ name: "old", id: "main", check: () => false });

    await announce({ id: "main", port: 8080 });

    expect([await seenAfter(5_000), await seenAfter(0, "old")]).toEqual([
      "main passing",
      undefined,
    ]);
    expect(warnings).toEqual([expect.stringContaining("give each instance a unique id")]);
  });

  it("do not overwrite another process's service document", async () => {
    const { announce, serf, network } = await cluster();
    await network.until(serf.setTags({ "serf.services": "AAAAAAAAAAA:p" }));

    await announce();

    await expect(announce({ id: "blue" })).rejects.toThrow("another process");
    expect(serf.localMember.tags).toEqual({
      "serf.services": "AAAAAAAAAAA:p",
      "service.web": "80:passing",
    });
  });
});

describe("the tags of a member with a service", () => {
  it.each([{}, { meta: { version: "1" } }])(
    "can be replaced without removing the service %j",
    async (more) => {
      const { announce, seenAfter, serf, network, client } = await cluster();
      await announce(more);
      const oldCopy = serf.localMember.tags;

      await network.until(serf.setTags({ zone: "a" }));
      expect(await seenAfter(500)).toBe("web passing");
      setServiceState(serf, "web", "critical");
      expect([await seenAfter(500), client.member(HOST)?.tags["zone"]]).toEqual([
        "web critical",
        "a",
      ]);
      await network.until(serf.setTags(oldCopy));

      expect([await seenAfter(500), client.member(HOST)?.tags["zone"]]).toEqual([
        "web critical",
        undefined,
      ]);
      expect(warnings).toEqual([expect.stringContaining("use setServiceState")]);
    },
  );

  it("keep a drain when the state changes", async () => {
    const { announce, seenAfter, serf, network } = await cluster();
    await announce({ state: "critical" });

    await network.until(serf.updateTags(startDrain()));
    setServiceState(serf, "web", "passing");
    expect(await seenAfter(500)).toBe("web draining");
    await network.until(serf.updateTags(endDrain()));

    expect(await seenAfter(500)).toBe("web passing");
  });

  it("are unchanged after a failed call", async () => {
    const { announce, serf } = await cluster();
    await announce();

    await expect(serf.setTags({ notes: "x".repeat(470) })).rejects.toMatchObject({
      code: "tags-too-large",
    });
    await expect(serf.setTags({ zone: "a" }, { signal: AbortSignal.abort() })).rejects.toThrow(
      "aborted",
    );
    setServiceState(serf, "web", "critical");

    expect(serf.localMember.tags).toEqual({ "service.web": "80:critical" });
  });

  it.each([
    [{ deleted: ["service.web"] }, undefined],
    [{ set: serviceTags([{ name: "web", port: 80, check: "critical" }]) }, "web critical"],
  ])("can still change a service without a check: %j", async (change, seen) => {
    const { announce, seenAfter, serf, network } = await cluster();
    await announce();

    await network.until(serf.updateTags(change));

    expect([await seenAfter(500), warnings]).toEqual([seen, []]);
  });
});

it.each([
  ["startSerf", startSerf],
  ["startSerfThread", startSerfThread],
])("health checks and tags work with %s, encryption and IPv6", async (_, start) => {
  const options = {
    bind: `${loopback.host}:0`,
    encryptKey: Buffer.alloc(32, 1).toString("base64"),
  };
  await using client = await startSerf({ ...options, name: "client" });
  const join = `${loopback.host}:${client.localMember.endpoint.port}`;
  await using serf = await start({ ...options, name: HOST, join });
  const services = await followServices(client);
  const serving = () =>
    services
      .service("web")
      ?.serving.map(({ id }) => id)
      .sort();
  let isWell = true;
  await Promise.all([
    announceService(serf, {
      name: "web",
      id: "blue",
      port: 80,
      check: () => isWell,
      checkIntervalMs: 10,
    }),
    announceService(serf, { name: "web", id: "green", port: 81, state: "critical" }),
  ]);
  await expect.poll(serving, { timeout: 10_000 }).toEqual(["blue"]);

  const tagged = Promise.all([
    serf.setTags({ zone: "a" }),
    serf.updateTags({ set: { rack: "7" } }),
  ]);
  setServiceState(serf, "green", "passing");
  isWell = false;
  await tagged;

  await expect.poll(serving, { timeout: 10_000 }).toEqual(["green"]);
  expect(client.member(HOST)?.tags).toMatchObject({ zone: "a", rack: "7" });
  expect(warnings).toEqual([]);
});
