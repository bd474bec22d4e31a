import { inspect } from "node:util";
import { afterEach, expect, it, vi } from "vitest";
import { startSwim } from "@x/swim/node";
import { createTestNetwork } from "@x/swim/testing";

afterEach(() => void vi.restoreAllMocks());

it("lists members that can be printed, spread, cloned and stored", async () => {
  await using network = createTestNetwork();
  const [first] = await network.startCluster(["web-1", "web-2"], { meta: Uint8Array.of(7) });
  const member = first.member("web-2");

  expect({ ...member }).toStrictEqual(member);
  expect(structuredClone(member)).toEqual(member);
  expect(JSON.parse(JSON.stringify(member))).toMatchObject({
    name: "web-2",
    endpoint: { address: "198.18.0.2", port: 7946 },
    meta: { 0: 7 },
    state: "alive",
  });
  expect(inspect(member)).toMatch(/name: 'web-2'[^]*198\.18\.0\.2/);
});

it("emits one process warning for a name conflict if onReport is not set", async () => {
  const warned = vi.spyOn(process, "emitWarning").mockReturnValue();
  await using network = createTestNetwork();
  await network.start({ name: "web-1", onReport: () => undefined });
  await using twin = await startSwim({ name: "web-1", transport: network.transport("twin") });

  await twin.join("web-1");
  await twin.join("web-1");

  expect(warned.mock.calls).toEqual([
    [expect.stringContaining('198.18.0.1:7946 is also named "web-1"'), { code: "NAME_CONFLICT" }],
  ]);
});
