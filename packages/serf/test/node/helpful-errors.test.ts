import { runInNewContext } from "node:vm";
import { expect, it } from "vitest";
import type { SerfEvent } from "@x/serf";
import { startDrain } from "@x/serf/services";
import { createTestNetwork } from "@x/serf/testing";

it("size errors append the actual size and the remedy to HashiCorp Serf's message", async () => {
  const [serf] = await createTestNetwork().startCluster(["web-1"]);

  expect(() => serf.userEvent("deploy", "x".repeat(600))).toThrow(
    /^user event exceeds configured limit of 512 bytes before encoding\. "deploy" has a payload of 600 bytes: .*userEventSizeLimit/,
  );
  expect(() => serf.query("load", "x".repeat(2_000))).toThrow(
    /^query exceeds limit of 1024 bytes\. "load" has a payload of 2000 bytes: .*querySizeLimit/,
  );
});

it("setTags suggests `updateTags` when given a tag change, and accepts a Map from another realm", async () => {
  const [serf] = await createTestNetwork().startCluster(["web-1"]);

  await expect(serf.setTags(startDrain() as never)).rejects.toThrow("pass it to updateTags");
  await serf.setTags(runInNewContext('new Map([["role", "web"]])'));

  expect(serf.localMember.tags).toEqual({ role: "web" });
});

it("lets JSON.stringify print every event", async () => {
  const events: SerfEvent[] = [];
  const network = createTestNetwork();
  const [serf] = await network.startCluster(["web-1"], { onEvent: (event) => events.push(event) });

  serf.userEvent("deploy", "v1");
  serf.query("load", "5 min");
  await network.advance(1_000);

  expect(JSON.parse(JSON.stringify(events))).toMatchObject([
    { kind: "member-join" },
    { kind: "user", lamportTime: "1", name: "deploy", payload: "v1" },
    { kind: "query", lamportTime: "1", name: "load", payload: "5 min" },
  ]);
});
