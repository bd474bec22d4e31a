import { afterEach, expect, it, vi } from "vitest";
import type { RunningSerf } from "@x/serf/node";
import { endDrain, startDrain } from "@x/serf/services";
import { createTestNetwork } from "@x/serf/testing";

afterEach(() => void vi.restoreAllMocks());

it.each<[string, (serf: RunningSerf) => Promise<void>, readonly string[]]>([
  ["setTags warns", (serf) => serf.setTags({ role: "web" }), ["DRAIN_ENDED"]],
  [
    "setTags does not warn with mayEndDrain",
    (serf) => serf.setTags({ role: "web" }, { mayEndDrain: true }),
    [],
  ],
  ["updateTags does not warn", (serf) => serf.updateTags(endDrain("web")), []],
])("ending a drain: %s", async (_, end, codes) => {
  const warned = vi.spyOn(process, "emitWarning").mockReturnValue();
  await using network = createTestNetwork();
  const [serf] = await network.startCluster(["web-1"], { tags: { role: "web" } });
  await serf.updateTags(startDrain({ service: "web" }));
  await serf.setTags(new Map(Object.entries(serf.localMember.tags)));

  await end(serf);

  expect(serf.localMember.tags).toEqual({ role: "web" });
  expect(warned.mock.calls.map(([, options]) => options)).toEqual(codes.map((code) => ({ code })));
});
