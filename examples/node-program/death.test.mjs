import { expect, test } from "vitest";
import { createTestNetwork } from "@x/serf/testing";
import { followShards } from "@x/shards";

test("my service survives the death of a member", async () => {
  const network = createTestNetwork();
  const [blue] = await network.startCluster(["blue", "green"]);
  const shards = followShards(blue);
  expect(shards.owner("user:42")).toBe("green");

  network.crash("green");
  await network.advance(10_000);
  expect(shards.isMine("user:42")).toBe(true);
});
