import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import type { RunningSerf } from "@x/serf/node";
import { createTestNetwork } from "@x/serf/testing";

const statusOf = (serf: RunningSerf, name: string): string | undefined =>
  serf.members.find((member) => member.name === name)?.status;

it("distinguishes a crash from a leave", async () => {
  await using network = createTestNetwork();
  const [first, second] = await network.startCluster(["web-1", "web-2", "web-3"]);

  await network.until(second.leave());
  network.crash("web-3");
  await network.advance(30_000);

  expect([statusOf(first, "web-2"), statusOf(first, "web-3")]).toEqual(["left", "failed"]);
});

it("carries encrypted queries, and times them out in virtual time", async () => {
  await using network = createTestNetwork();
  const encryptKey = Buffer.alloc(32, 1).toString("base64");
  const [first] = await network.startCluster(["web-1", "web-2", "web-3"], {
    encryptKey,
    onEvent: (event) => event.kind === "query" && event.respond("0.5"),
  });
  network.partition(["web-3"]);
  const query = first.query("load", "", { timeoutMs: 3_000 });
  const startMs = network.clock.nowMs();
  const responders: string[] = [];

  await network.until(
    (async () => {
      for await (const { from } of query) responders.push(from);
    })(),
  );

  expect([responders.sort(), query.missing()]).toEqual([["web-1", "web-2"], ["web-3"]]);
  expect(network.clock.nowMs() - startMs).toBe(3_000);
});

it("lets `retryJoin` find a member that starts later", async () => {
  await using network = createTestNetwork();
  const early = await network.start({ name: "web-1", retryJoin: ["web-1", "web-2"] });
  await network.advance(60_000);

  await network.start({ name: "web-2" });
  await network.until(() => early.members.length === 2);

  expect(statusOf(early, "web-2")).toBe("alive");
});

it("drains the event rate limiter in virtual time", async () => {
  await using network = createTestNetwork();
  const [first] = await network.startCluster(["web-1", "web-2"]);
  for (let number = 0; first.hasRoomForEvent; number += 1) first.userEvent("fill", `${number}`);
  const startMs = network.clock.nowMs();

  await network.until(first.roomForEvent());

  expect(first.hasRoomForEvent).toBe(true);
  expect(network.clock.nowMs()).toBeGreaterThan(startMs);
});

it("heals after a partition without a new join", async () => {
  await using network = createTestNetwork();
  const [first, , third] = await network.startCluster(["web-1", "web-2", "web-3"]);

  network.partition(["web-3"]);
  await network.until(() => statusOf(first, "web-3") === "failed");
  network.heal();
  await network.until(() => statusOf(first, "web-3") === "alive");

  expect(statusOf(third, "web-1")).toBe("alive");
});

it("lets a crashed member find its cluster again through a real snapshot file", async () => {
  const directory = mkdtempSync(join(tmpdir(), "test-network-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const options = { name: "web-2", snapshotPath: join(directory, "snapshot") };
  await using network = createTestNetwork();
  await network.start({ name: "web-1" });
  await network.start({ ...options, join: "web-1" });
  network.crash("web-2");
  await network.advance(0);

  const restarted = await network.start(options);

  expect([statusOf(restarted, "web-1"), network.clock.nowMs()]).toEqual(["alive", 0]);
});

it("updateTags changes individual tags, and rejects a plain tags object", async () => {
  const [serf] = await createTestNetwork().startCluster(["web-1"], { tags: { a: "1", b: "2" } });

  await serf.updateTags({ set: { c: "3" }, deleted: ["a"] });

  expect(serf.localMember.tags).toEqual({ b: "2", c: "3" });
  await expect(serf.updateTags({ role: "web" } as object)).rejects.toThrow("pass { set: tags }");
});
