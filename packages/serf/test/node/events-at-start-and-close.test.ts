/**
 * Tests event delivery while a member starts and closes. These tests need a build, because worker
 * threads run the built code.
 */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loopback, until } from "@x/test-support";
import { describe, expect, it, onTestFinished } from "vitest";
import { announceService, startSerf, type RunningSerf } from "@x/serf/node";
import { createTestNetwork } from "@x/serf/testing";
import { startSerfThread } from "@x/serf/thread";
import { defineQuery } from "@x/serf/typed";

const bind = "127.0.0.1:0";
const starts = [
  { title: "startSerf", start: startSerf },
  { title: "startSerfThread", start: startSerfThread },
];

/**
 * Reads events until the member is closed. Returns the name of each user event and the dropped
 * count of each overflow event.
 */
async function read(serf: RunningSerf): Promise<readonly (string | number)[]> {
  const got: (string | number)[] = [];
  for await (const event of serf.events()) {
    if (event.kind === "user") got.push(event.name);
    if (event.kind === "overflow") got.push(event.droppedCount);
  }
  return got;
}

describe("events that arrive during startup", () => {
  it.each(starts)(
    "reach only the consumers that subscribe immediately after $title",
    async ({ start }) => {
      await using seed = await startSerf({ name: "seed", bind, swim: { eagerGossip: false } });
      for (const name of "abc") seed.userEvent(name);
      const join = `127.0.0.1:${seed.localMember.endpoint.port}`;
      const serf = await start({ name: "late", bind, join, ignoreOldEvents: false });

      const readers = [read(serf), read(serf)];
      await serf.ready;
      readers.push(read(serf));
      await serf.close();

      expect(await Promise.all(readers)).toEqual([[..."abc"], [..."abc"], []]);
    },
  );

  it("are reported as an overflow beyond the consumer's buffer limit", async () => {
    await using network = createTestNetwork({ latencyMs: 1 });
    const seed = await network.start({ name: "seed", swim: { eagerGossip: false } });
    for (const name of "abcde") seed.userEvent(name);

    const options = { join: "seed", ignoreOldEvents: false, eventBufferLimit: 2 };
    const serf = await network.start({ name: "late", ...options });
    const got = read(serf);
    await serf.close();

    expect(await got).toEqual(["a", "b", 3]);
  });
});

describe("a member with a snapshot", () => {
  it.each(starts)(
    "buffers user events until the first consumer subscribes, with $title",
    async ({ start }) => {
      const directory = mkdtempSync(join(tmpdir(), "late-reader-"));
      onTestFinished(() => rmSync(directory, { recursive: true }));
      await using seed = await startSerf({ name: "seed", bind });
      const snapshotPath = join(directory, "snapshot");
      const serf = await start({ name: "late", bind, snapshotPath });
      await serf.join(`127.0.0.1:${seed.localMember.endpoint.port}`);
      // `announceService` and `answer` subscribe to events internally. They must not count as the
      // application's first consumer, for which the member buffers user events.
      await announceService(serf, { name: "web", id: "blue", port: 80 });
      const done = defineQuery<null, null>("done");
      void done.answer(serf, () => null);

      for (const name of "ab") seed.userEvent(name);
      await until(() => serf.stats()["event_time"] === seed.stats()["event_time"]);
      // The write-ahead gate delays events and queries until the snapshot has recorded them, and
      // releases them in order. A response to this query therefore proves that both events have
      // been released.
      await done.askMember(seed, "late", null);
      const got = read(serf);
      await serf.close();

      expect(await got).toEqual([..."ab"]);
    },
  );

  it.each(starts)(
    "delivers the events from its downtime to a late consumer, with $title",
    async ({ start }) => {
      const directory = mkdtempSync(join(tmpdir(), "late-reader-"));
      onTestFinished(() => rmSync(directory, { recursive: true }));
      const shared = { bind: `${loopback.host}:0`, encryptKey: "6TT/jqsMbQKNl8nFsBPLfA==" };
      await using seed = await startSerf({ name: "seed", ...shared });
      const options = {
        ...shared,
        name: "ip-10-0-1-185.eu-west-1.compute.internal",
        join: `${loopback.host}:${seed.localMember.endpoint.port}`,
        snapshotPath: join(directory, "snapshot"),
      };
      const first = await start(options);
      seed.userEvent("before");
      for await (const { kind } of first.events()) if (kind === "user") break;
      await first.close();
      for (const name of "ab") seed.userEvent(name);

      await using serf = await start({
        ...options,
        bind: `${loopback.host}:${first.localMember.endpoint.port}`,
      });
      seed.userEvent("c");
      await until(() => serf.stats()["event_time"] === seed.stats()["event_time"]);
      const got: string[] = [];
      for await (const event of serf.events()) {
        if (event.kind === "user" && got.push(event.name) === 3) break;
      }

      expect(got).toEqual([..."abc"]);
    },
  );
});

it("close() sends the events submitted after leave(), and does not report them", async () => {
  await using network = createTestNetwork({ latencyMs: 1 });
  const received: string[] = [];
  await network.start({
    name: "seed",
    onEvent: (event) => void (event.kind === "user" && received.push(event.name)),
  });
  const serf = await network.start({ name: "job", join: "seed" });
  const unsentReports: number[] = [];
  serf.userEvent("in time");
  await network.until(serf.leave());

  for (const name of "ab") serf.userEvent(name);
  await serf.close({ onUnsent: (count) => unsentReports.push(count) });
  await network.advance(100);

  expect([received, unsentReports]).toEqual([["in time", "a", "b"], []]);
});

describe("close() reports events that are still waiting for the first join", () => {
  const retryJoin = (): string[] => [];

  it.each(starts)("with $title, once", async ({ start }) => {
    const serf = await start({ name: "job", bind, retryJoin: ["127.0.0.1:1"] });
    const unsentReports: number[] = [];
    for (const name of "ab") serf.userEvent(name);

    for (const _ of "12") await serf.close({ onUnsent: (count) => unsentReports.push(count) });

    expect(unsentReports).toEqual([2]);
  });

  it("with a process warning, even after the hold period has ended", async () => {
    await using network = createTestNetwork({ latencyMs: 1 });
    const serf = await network.start({ name: "job", retryJoin });
    serf.userEvent("deploy");
    await network.advance(10_000);
    const warned = once(process, "warning");

    await serf.close();

    expect(await warned).toMatchObject([{ code: "EVENTS_UNSENT" }]);
  });

  it("unless leave() has done so", async () => {
    await using network = createTestNetwork({ latencyMs: 1 });
    const serf = await network.start({ name: "job", retryJoin });
    const unsentReports: string[] = [];
    serf.userEvent("deploy");

    await network.until(serf.leave({ onUnsent: () => unsentReports.push("leave") }));
    await serf.close({ onUnsent: () => unsentReports.push("close") });

    expect(unsentReports).toEqual(["leave"]);
  });
});

it.each(starts)(
  "leave() delivers the member's own coalesced leave with $title",
  async ({ start }) => {
    const directory = mkdtempSync(join(tmpdir(), "own-leave-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const kinds: string[] = [];
    await using serf = await start({
      bind,
      snapshotPath: join(directory, "snapshot"),
      rejoinAfterLeave: true,
      leavePropagateDelayMs: 0,
      memberCoalesce: { coalescePeriodMs: 60_000, quiescentPeriodMs: 60_000 },
      onEvent: ({ kind }) => kinds.push(kind),
    });

    await serf.leave();

    expect(kinds).toContain("member-leave");
  },
);

describe("close() right after userEvent()", () => {
  it("sends an event that was waiting for a join that has just completed", async () => {
    await using network = createTestNetwork({ latencyMs: 1 });
    const [peer, job] = [
      await network.start({ name: "peer" }),
      await network.start({ name: "job", retryJoin: () => [] }),
    ];
    const got = read(peer);

    job.userEvent("deploy");
    await network.until(job.join("peer").then(() => job.close()));
    await network.advance(5_000);
    await peer.close();

    expect(await got).toEqual(["deploy"]);
  });

  it.each([true, false])(
    "sends or reports each event of a burst, with eagerGossip %s",
    async (eagerGossip) => {
      await using network = createTestNetwork({ latencyMs: 1 });
      const [job, peer] = await network.startCluster(["job", "peer"], { swim: { eagerGossip } });
      const got = read(peer);
      let unsentCount = 0;

      for (let index = 0; index < 200; index += 1) job.userEvent(`${index}`, "x".repeat(300));
      void job.close({ onUnsent: (count) => (unsentCount = count) });
      const sentCount = 200 - unsentCount;
      await network.advance(30_000);
      await peer.close();

      expect(Math.min(sentCount, unsentCount)).toBeGreaterThan(0);
      expect(await got).toHaveLength(sentCount);
      expect(peer.member("job")?.status).toBe("failed");
    },
  );

  it.each([
    [5, [1]],
    [1_000, []],
  ])("reports a large event only while it is in flight (%i ms)", async (afterMs, expected) => {
    await using network = createTestNetwork({ latencyMs: 20 });
    const [job] = await network.startCluster(["job", "peer"], { userEventSizeLimit: 9_000 });
    const unsentReports: number[] = [];

    job.userEvent("large", "x".repeat(5_000));
    await network.advance(afterMs);
    await job.close({ onUnsent: (count) => unsentReports.push(count) });

    expect(unsentReports).toEqual(expected);
  });
});

it("close() inside onEvent still sends a response and a force-leave", async () => {
  await using network = createTestNetwork({ latencyMs: 1 });
  const [peer] = await network.startCluster(["peer", "lost"]);
  const job: RunningSerf = await network.start({
    name: "job",
    join: "peer",
    onEvent(event) {
      if (event.kind !== "query") return;
      event.respond("bye");
      void job.forceLeave("lost");
      void job.close();
    },
  });
  network.crash("lost");
  await network.advance(30_000);

  const query = peer.query("stop", "", { filterNodes: ["job"] });
  await network.advance(100);

  expect([query.missing(), peer.member("lost")?.status]).toEqual([[], "left"]);
});
