import { createTestNetwork as swimNetwork } from "@x/swim/testing";
import { describe, expect, it } from "vitest";
import { createTestNetwork as serfNetwork } from "../../src/node/testing/index.ts";

const name = "a";

describe.each([
  ["startSwim", swimNetwork],
  ["startSerf", serfNetwork],
])("the advertise option of %s", (_, createNetwork) => {
  it.each([
    ["localhost:7946", TypeError],
    ["", TypeError],
    ["127.0.0.1:65536", TypeError],
    ["0.0.0.0:7946", RangeError],
    ["[::]", RangeError],
    ["224.0.0.1", RangeError],
    ["127.0.0.1:0", RangeError],
  ])("rejects %j with the option's name and a valid example", async (advertise, type) => {
    await using network = createNetwork();

    const error = await network.start({ name, advertise }).catch((cause: unknown) => cause);

    expect(error).toBeInstanceOf(type);
    expect(String(error)).toContain(`"${advertise}" is not a valid advertise address`);
    const [, example = ""] = /such as "(.*)"/.exec(String(error)) ?? [];
    const member = await network.start({ name, advertise: example });
    const { address, port } = member.localMember.endpoint;
    expect(`${address}:${port}`).toBe(example);
  });

  it("accepts an address with a zone and without a port", async () => {
    await using network = createNetwork();

    const member = await network.start({ name, advertise: "[fe80::1%eth0]" });

    expect(member.localMember.endpoint.address).toBe("fe80::1");
  });
});

it("lets swim.advertiseEndpoint override an unreachable advertise address", async () => {
  await using network = serfNetwork();
  const advertiseEndpoint = { address: "127.0.0.1", port: 7_946 };

  const serf = await network.start({ name, advertise: "0.0.0.0", swim: { advertiseEndpoint } });

  expect(serf.localMember.endpoint).toEqual(advertiseEndpoint);
});
