/** Tests common first-time usage and the hints that common mistakes produce. */
import { workload } from "@x/test-support";
import { afterEach, describe, expect, it, vi } from "vitest";
import { payloadText, resolveSwimOptions } from "@x/swim";
import { endpointText, startSwim, type StartSwimOptions } from "@x/swim/node";
import { createTestNetwork } from "@x/swim/testing";
import { startSwimThread } from "@x/swim/thread";
import { StubTransport } from "./harness/stub-transport.ts";

const bind = "127.0.0.1:0";

afterEach(() => void vi.restoreAllMocks());

describe("members that stop together", () => {
  it.each([
    [2, true],
    [3, true],
    [3, false],
    [12, true],
  ])("all leave without an error: %i of them, eagerGossip %s", async (count, eagerGossip) => {
    for (let seed = 1; seed <= workload({ local: 2, full: 5 }); seed += 1) {
      await using network = createTestNetwork({ seed, latencyMs: 1 });
      const names = Array.from({ length: count }, (_, index) => `worker-${index}`);
      const members = await network.startCluster(names, { eagerGossip });
      await network.advance(5_000);

      const left = members.map((member) => member.leave().then(() => member.close()));

      await expect(network.until(Promise.all(left))).resolves.toHaveLength(count);
    }
  });

  it("do not leave an updateMeta call pending", async () => {
    await using network = createTestNetwork({ latencyMs: 1 });
    const [ann, ben] = await network.startCluster(["ann", "ben"]);
    await network.advance(5_000);

    const calls = Promise.all([ann.updateMeta("busy"), ben.leave()]);

    await expect(network.until(calls)).resolves.toHaveLength(2);
  });

  it("keep waiting for the leave broadcast while a live peer remains", async () => {
    await using network = createTestNetwork({ latencyMs: 1 });
    const [ann, ben, eve] = await network.startCluster(["ann", "ben", "eve"], {
      retransmitMultiplier: 100,
    });
    await network.advance(5_000);

    const left = Promise.allSettled([ann.leave({ timeoutMs: 500 }), ben.leave({ timeoutMs: 500 })]);

    expect(await network.until(left)).toMatchObject([{ reason: { code: "timed-out" } }, {}]);
    expect(eve.members).toHaveLength(1);
  });
});

describe("the option probeTimeoutMs", () => {
  it("causes one warning if it is not below the probe interval, and keeps its value", () => {
    const warned = vi.spyOn(process, "emitWarning").mockReturnValue();
    const identity = { name: "a", advertiseEndpoint: { address: "127.0.0.1", port: 7946 } };
    const timeoutWith = (probeIntervalMs: number) =>
      resolveSwimOptions({ ...identity, probeIntervalMs }).probeTimeoutMs;

    expect([0, 501].map(timeoutWith)).toEqual([500, 500]);
    expect(warned).not.toHaveBeenCalled();
    expect([500, 500, 200].map(timeoutWith)).toEqual([500, 500, 500]);
    expect(warned.mock.calls).toEqual([
      [
        expect.stringMatching(/^probeTimeoutMs \(500\).*probeIntervalMs \(500\)$/),
        { code: "PROBE_TIMEOUT" },
      ],
    ]);
  });
});

describe("the option meta", () => {
  it.each([startSwim, startSwimThread])("accepts a string", async (start) => {
    await using local = await start({ name: "own", bind, meta: '{"city":"Zürich"}' });
    await using peer = await startSwim({
      name: "peer",
      bind,
      join: endpointText(local.localEndpoint),
    });

    expect(payloadText(peer.member("own")?.meta as Uint8Array)).toBe('{"city":"Zürich"}');
  });

  it.each([
    [{ role: "web" }, "meta must be a string or a Uint8Array, got a value of type Object"],
    ["ü".repeat(257), "meta must be at most 512 bytes, got 514"],
  ])("is named in the error for %o", async (meta, message) => {
    await expect(startSwim({ bind, meta } as StartSwimOptions)).rejects.toThrow(message);
  });
});

describe("the hint", () => {
  it.each([
    ["port", 'bind: "ADDRESS:PORT"'],
    ["seeds", "join"],
    ["metadata", "meta"],
    ["handleUserMessage", "delegate.handleUserMessage"],
  ])("for the unknown option %s suggests %s", async (name, meant) => {
    const warned = vi.spyOn(process, "emitWarning").mockReturnValue();

    await (await startSwim({ bind, [name]: 7001 } as StartSwimOptions)).close();

    expect(warned.mock.calls.map(([message]) => message)).toEqual([
      `${name} is not an option of startSwim and is ignored: did you mean ${meant}?`,
    ]);
  });

  const [key, otherKey] = [1, 2].map((byte) => Buffer.alloc(16, byte).toString("base64")) as [
    string,
    string,
  ];
  it.each<[StartSwimOptions, StartSwimOptions, string]>([
    [{ label: "blue" }, { label: "green" }, "label"],
    [{ label: "blue" }, {}, "label"],
    [{}, { label: "green" }, "label"],
    [{ label: "blue", encryptKey: key }, { label: "green", encryptKey: key }, "label"],
    [{ encryptKey: key }, { encryptKey: otherKey }, "key"],
    [{ encryptKey: key }, {}, "key"],
    [{}, { encryptKey: key }, "key"],
  ])("for a seed with %o and a joiner with %o mentions the %s", async (ofSeed, local, word) => {
    await using seed = await startSwim({ name: "seed", bind, ...ofSeed });

    const started = startSwim({
      name: "own",
      bind,
      join: endpointText(seed.localEndpoint),
      ...local,
    });

    await expect(started).rejects.toThrow(`: check that all members have the same ${word};`);
  });
});

describe("a custom transport", () => {
  it.each([
    [[1], true],
    [[0, 1], true],
    [[2, 2], true],
    [[2, 4, 6], false],
    [[1_000_001, 1_000_002], false],
    [[-1, -2], false],
  ])("that gives inbound streams the IDs %j causes an error: %s", async (numbers, isRejected) => {
    const transport = new StubTransport();
    await using swim = await startSwim({ name: "own", transport });
    const remote = swim.localEndpoint;

    let message = "";
    try {
      for (const streamId of numbers) {
        transport.handler?.handleStream({ kind: "accepted", streamId, remote }, performance.now());
      }
    } catch (error) {
      message = String(error);
    }

    expect(message).toMatch(
      isRejected ? /^RangeError: streamId .* must be an unused even number/ : /^$/,
    );
  });
});
