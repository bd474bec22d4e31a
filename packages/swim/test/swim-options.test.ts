import { describe, expect, it } from "vitest";
import { Keyring, resolveSwimOptions, type SwimOptionsInput } from "@x/swim";

const MINIMUM: SwimOptionsInput = {
  name: "a",
  advertiseEndpoint: { address: "10.0.0.1", port: 7_946 },
};

describe("resolveSwimOptions", () => {
  it("never takes null, an empty value in YAML, for a number", () => {
    const defaults = Object.entries(resolveSwimOptions(MINIMUM));
    for (const [name] of defaults.filter(([, value]) => typeof value === "number"))
      expect(() => resolveSwimOptions({ ...MINIMUM, [name]: null })).toThrow(`${name} must be`);
  });

  it.each(["acceptNewAddress", "verifyIncoming", "verifyOutgoing"] as const)(
    "keeps %s on if it is null",
    (name) => expect(resolveSwimOptions({ ...MINIMUM, [name]: null })[name]).toBe(true),
  );

  it("rejects a key with which the member would send plain text but reject it", () => {
    const keyless = { ...MINIMUM, verifyOutgoing: false };
    const keyed = { ...keyless, keyring: Keyring.create([], new Uint8Array(16)) };

    expect(() => resolveSwimOptions(keyed)).toThrow("set verifyIncoming to false as well");
    expect(resolveSwimOptions({ ...keyed, verifyIncoming: false }).verifyOutgoing).toBe(false);
    expect(resolveSwimOptions(keyless).verifyOutgoing).toBe(false);
  });

  it.each([
    ["lan", [10_000, 3, 4, 4, 30_000, 500, 1_000, 3, 200, 30_000]],
    ["wan", [30_000, 3, 4, 6, 60_000, 3_000, 5_000, 4, 500, 60_000]],
    ["local", [1_000, 1, 2, 3, 15_000, 200, 1_000, 3, 100, 15_000]],
  ] as const)("has memberlist's %s profile (behaviour specification §16)", (profile, values) => {
    const options = resolveSwimOptions({ ...MINIMUM, profile });

    expect([
      options.streamTimeoutMs,
      options.indirectPingCount,
      options.retransmitMultiplier,
      options.suspicionMultiplier,
      options.pushPullIntervalMs,
      options.probeTimeoutMs,
      options.probeIntervalMs,
      options.gossipFanout,
      options.gossipIntervalMs,
      options.gossipToTheDeadMs,
    ]).toEqual(values);
    expect(options).toMatchObject({
      protocolVersion: 2,
      suspicionMaxTimeoutMultiplier: 6,
      awarenessMaxMultiplier: 8,
      datagramBytes: 1_400,
      inboundQueueLimit: 1_024,
      deadReclaimMs: 0,
      verifyIncoming: true,
      verifyOutgoing: true,
      compress: true,
      pushPullServeLimit: 127,
    });
  });

  it("defaults to the lan profile and the advertised port, and returns a frozen object", () => {
    const options = resolveSwimOptions(MINIMUM);

    expect(options.probeTimeoutMs).toBe(500);
    expect(options.bindPort).toBe(7_946);
    expect(Object.isFrozen(options)).toBe(true);
  });

  it("treats an undefined option as unset", () => {
    const input = { ...MINIMUM, probeIntervalMs: undefined } as unknown as SwimOptionsInput;

    expect(resolveSwimOptions(input).probeIntervalMs).toBe(1_000);
  });

  it.each<[string, Partial<SwimOptionsInput>]>([
    ["protocolVersion must be between 1 and 5, got 6", { protocolVersion: 6 }],
    ["protocolVersion must be between 1 and 5, got 0", { protocolVersion: 0 }],
    ["probeTimeoutMs must be between 1 and 86400000, got 0", { probeTimeoutMs: 0 }],
    ["gossipIntervalMs must be between 0 and 86400000, got NaN", { gossipIntervalMs: Number.NaN }],
    ["datagramBytes must be between 512 and 65507, got 511", { datagramBytes: 511 }],
    ["gossipFanout must be an integer, got 1.5", { gossipFanout: 1.5 }],
    ["memberLimit must be between 2 and 1048576, got 1", { memberLimit: 1 }],
    ["userBroadcastShare must be between 0 and 0.5, got 0.6", { userBroadcastShare: 0.6 }],
    ["meta must be at most 512 bytes, got 513", { meta: new Uint8Array(513) }],
    ["label must be at most 255 bytes, got 256", { label: "x".repeat(256) }],
    ["name is 0 bytes long: it must be 1 to 255 bytes", { name: "" }],
    ["name is 256 bytes long: it must be 1 to 255 bytes", { name: "x".repeat(256) }],
    [
      'name is "a\\nb": it must not contain control characters',
      { name: "a\nb", refuseControlCharacters: true },
    ],
    ["wireLimits.nestingDepth must be at least 1, got 0", { wireLimits: { nestingDepth: 0 } }],
    ["wireLimits.metaBytes must be at least 1, got NaN", { wireLimits: { metaBytes: Number.NaN } }],
    [
      "delegateProtocolVersion must be between 0 and 3, got 4",
      { delegateProtocolMax: 3, delegateProtocolVersion: 4 },
    ],
    [
      "advertiseEndpoint.port must be between 1 and 65535, got 0",
      { advertiseEndpoint: { address: "10.0.0.1", port: 0 }, bindPort: 1 },
    ],
    [
      'advertiseEndpoint.address must be an IP address, got "nowhere"',
      { advertiseEndpoint: { address: "nowhere", port: 1 } },
    ],
    [
      "advertiseEndpoint.address must be reachable by other members, got 0.0.0.0",
      { advertiseEndpoint: { address: "0.0.0.0", port: 7_946 } },
    ],
    [
      "advertiseEndpoint.address must be within allowedNetworks, got 10.0.0.1",
      { allowedNetworks: ["127.0.0.0/8"] },
    ],
  ])("throws: %s", (message, input) => {
    expect(() => resolveSwimOptions({ ...MINIMUM, ...input })).toThrow(message);
  });

  it("rejects an unknown profile", () => {
    const input = { ...MINIMUM, profile: "moon" } as unknown as SwimOptionsInput;

    expect(() => resolveSwimOptions(input)).toThrow(
      'profile must be "lan", "wan" or "local", got "moon"',
    );
  });
});
