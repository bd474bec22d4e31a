import { Keyring } from "@x/swim";
import { startSwim, SocketTransport } from "@x/swim/node";
import { encodeMessage, sealPacket } from "@x/swim/wire";
import { describe, expect, it } from "vitest";
import { privateAddressTest } from "@x/support";
import { nodeAead } from "../../src/node/runtime/aes-gcm.ts";
import {
  aliveOf,
  CoreHarness,
  type CoreHarnessSettings,
  entryOf,
} from "../harness/core-harness.ts";
import { packetSettings } from "../harness/packet-settings.ts";

const STRANGER = { address: "203.0.113.66", port: 7946 };
const CAUSE_AND_CURE = /no encryption key.*public addresses.*encrypt_verify_incoming/;

function member(settings: CoreHarnessSettings = {}): CoreHarness {
  return new CoreHarness({ ...settings, environment: { isProtected: true, aead: nodeAead } });
}

function join(core: CoreHarness): ReturnType<CoreHarness["dialWith"]>["reply"] {
  const state = { nodes: [entryOf("peer", 2)], userState: new Uint8Array(0) };
  return core.dialWith({ kind: "push-pull", isJoin: true, ...state }, STRANGER).reply;
}

describe("privateAddressTest (RFC 6890)", () => {
  const isPrivate = privateAddressTest();

  it.each(
    `127.0.0.1 10.1.2.3 172.31.0.1 192.168.0.1 100.64.0.1 169.254.0.1 198.19.0.1 240.10.0.2 192.0.0.2
    192.0.2.2 ::1 fe80::1%eth0 fd00::1 ::ffff:10.0.0.1`.split(/\s+/),
  )("counts %s as private", (address) => expect(isPrivate(address)).toBe(true));

  it.each(
    `172.32.0.1 100.128.0.1 192.0.1.1 198.51.100.1 203.0.113.1 2001:db8::1 ::ffff:203.0.113.1
    64:ff9b::10.0.0.1 2002:a00:1::1`.split(/\s+/),
  )("counts %s as public", (address) => expect(isPrivate(address)).toBe(false));

  it.each([
    ["9.255.255.255", "10.0.0.0", "10.255.255.255", "11.0.0.0"],
    ["100.63.255.255", "100.64.0.0", "100.127.255.255", "100.128.0.0"],
    ["126.255.255.255", "127.0.0.0", "127.255.255.255", "128.0.0.0"],
    ["169.253.255.255", "169.254.0.0", "169.254.255.255", "169.255.0.0"],
    ["172.15.255.255", "172.16.0.0", "172.31.255.255", "172.32.0.0"],
    ["191.255.255.255", "192.0.0.0", "192.0.0.255", "192.0.1.0"],
    ["192.0.1.255", "192.0.2.0", "192.0.2.255", "192.0.3.0"],
    ["192.167.255.255", "192.168.0.0", "192.168.255.255", "192.169.0.0"],
    ["198.17.255.255", "198.18.0.0", "198.19.255.255", "198.20.0.0"],
    ["fbff::1", "fc00::", "fdff::1", "fe00::"],
    ["fe7f::1", "fe80::", "febf::1", "fec0::"],
  ])("counts %s as public, %s to %s as private, and %s as public", (...addresses) => {
    expect(addresses.map((address) => isPrivate(address))).toEqual([false, true, true, false]);
  });
});

describe("a member without a key", () => {
  it("ignores datagrams from a public address, and reports the cause and the cure", () => {
    const core = member();

    core.receive(aliveOf("peer", 2), STRANGER);

    expect(core.swim.memberCount).toBe(1);
    expect(core.reports.at(-1)).toMatchObject({
      kind: "packet-rejected",
      source: STRANGER,
      message: expect.stringMatching(CAUSE_AND_CURE) as string,
    });
  });

  it("responds to a join from a public address with the cause and the cure, and nothing else", () => {
    const core = member();

    expect(join(core)).toEqual({
      kind: "error",
      error: expect.stringMatching(CAUSE_AND_CURE) as string,
    });
    expect(core.swim.memberCount).toBe(1);
  });

  it("stays protected if verifyIncoming is null", () => {
    expect(join(member({ verifyIncoming: null as never }))).toMatchObject({ kind: "error" });
  });

  it("makes no exception for the address of a member", () => {
    const core = member();
    core.receive(aliveOf("far", 0, { address: Uint8Array.of(203, 0, 113, 66) }));

    core.receive(aliveOf("peer", 2), STRANGER);

    expect(core.swim.memberCount).toBe(2);
  });

  it("accepts a public address once the application has added the first key", () => {
    const [keyring, key] = [Keyring.create(), new Uint8Array(16).fill(1)];
    const { nowMs, swim } = member({ keyring });

    keyring.add(key);
    const bytes = sealPacket([encodeMessage(aliveOf("peer", 2))], packetSettings({ keys: [key] }), {
      compress: false,
      checksum: false,
    });
    swim.handleDatagram({ bytes, source: STRANGER }, nowMs);

    expect(swim.memberCount).toBe(2);
  });

  it("limits its reports while a stranger keeps sending", () => {
    const core = member();

    for (let count = 0; count < 1_000; count += 1) core.receive(aliveOf("peer", 2), STRANGER);

    expect(core.reports.length).toBeLessThan(200);
  });

  it.each([[{ verifyIncoming: false }], [{ allowedNetworks: ["10.0.0.0/8", "203.0.113.0/24"] }]])(
    "starts at a public address and admits another with %j",
    (settings) => {
      const advertiseEndpoint = { address: "203.0.113.1", port: 7946 };

      expect(join(member({ ...settings, advertiseEndpoint }))).toMatchObject({ kind: "push-pull" });
    },
  );

  it("does not start at a public address, on its own sockets or on supplied ones", async () => {
    const advertise = "203.0.113.1";
    const transport = await SocketTransport.bind({ bindAddress: "127.0.0.1", bindPort: 0 });
    const error = { code: "public-address" };

    await expect(startSwim({ transport, advertise })).rejects.toMatchObject(error);
    for (const keyring of [{}, { keyring: Keyring.create() }])
      await expect(startSwim({ bind: "127.0.0.1:0", advertise, ...keyring })).rejects.toMatchObject(
        error,
      );
  });

  it("starts at a public address once it has a key", async () => {
    const encryptKey = Buffer.alloc(32, 1).toString("base64");

    await using swim = await startSwim({
      bind: "127.0.0.1:0",
      advertise: "203.0.113.1",
      encryptKey,
    });

    expect(swim.localMember.endpoint.address).toBe("203.0.113.1");
  });
});
