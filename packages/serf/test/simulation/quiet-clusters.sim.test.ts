/** User events in clusters that are idle for hours. `differential/` combines these cases at random. */
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { SessionTable } from "../../src/events/session-table.ts";
import type { ClusterSetup } from "../support/cluster.ts";
import { serfReportText } from "../../src/report-text.ts";
import { QuietCluster } from "../support/quiet-cluster.ts";

const trio = (options: ClusterSetup["options"] = {}): QuietCluster =>
  new QuietCluster({ options }).startAll("a", "b", "c");

/** Each event has a sender session of its own, if it is followed by an idle hour. */
const HOURLY = Array.from({ length: 20 }, (_, index) => `v${index}`);

function deployHourly(cluster: QuietCluster, sender = "a"): QuietCluster {
  for (const version of HOURLY) cluster.deploy(sender, version).idle(62);
  return cluster;
}

describe.each(["stopped", "partitioned"])("a member that was %s", (cause) => {
  function afterAbsence(meanwhile: (cluster: QuietCluster) => void, cluster = trio()): string {
    const outage = cluster.simulation.isolate("c");
    if (cause === "stopped") cluster.stop("c");
    meanwhile(cluster.wait(60));
    outage.heal();
    if (cause === "stopped") cluster.start("c");
    return cluster.wait(100).ran("c");
  }

  it("catches up on a day of hourly events, in order", () => {
    expect(afterAbsence(deployHourly)).toBe(HOURLY.join(" "));
  });

  it("reports a loss if its peers no longer hold the oldest of those events", () => {
    expect(afterAbsence(deployHourly, trio({ eventBufferSlots: 18 }))).toBe(
      [...HOURLY.slice(2), "lost"].join(" "),
    );
  });

  it.each([
    { eventBufferSlots: 512, ran: HOURLY },
    { eventBufferSlots: 16, ran: [...HOURLY.slice(4), "lost"] },
  ])("detects a loss behind a truncated session list with $eventBufferSlots slots", (situation) => {
    // Truncate the list after 16 sessions, which is much quicker to reach than 512.
    const retiredReports = Reflect.get(SessionTable.prototype, "retiredReports");
    const spy = vi.spyOn(SessionTable.prototype, "retiredReports").mockImplementation(function (
      this: SessionTable,
      nowMs,
    ) {
      const all = retiredReports.call(this, nowMs);
      return all
        .slice(-16)
        .map((report, index) => ({ ...report, hasUncountedLoss: index === 0 && all.length > 16 }));
    });
    onTestFinished(() => spy.mockRestore());
    const { eventBufferSlots, ran } = situation;

    expect(afterAbsence(deployHourly, trio({ eventBufferSlots }))).toBe(ran.join(" "));
  });

  it.each([2, 120])("ends on the newest event if the oldest expired %i minutes ago", (minutes) => {
    const ran = afterAbsence(
      (cluster) => {
        for (const version of ["v1", "v2", "v3"]) cluster.deploy("a", version);
        cluster.deploy("b", "v4").wait(70).idle(minutes);
      },
      trio({ eventBufferSlots: 3 }),
    );

    expect(ran).toBe("v2 v3 v4 lost");
  });

  it("catches up on several senders in Lamport order", () => {
    const ran = afterAbsence((cluster) =>
      cluster.deploy("a", "v1").deploy("b", "v2").deploy("a", "v3"),
    );

    expect(ran).toBe("v1 v2 v3");
  });
});

describe("a restarted member", () => {
  it("delivers a missed event before one that is sent just after its join", () => {
    const cluster = trio().stop("c").deploy("a", "v1").idle(5);

    cluster.start("c").wait(0.1).deploy("b", "v2");

    expect(cluster.ran("c")).toBe("v1 v2");
  });

  it("skips the history of a cluster that merged with its own during the downtime", () => {
    const cluster = trio().startAll("x", "y").deploy("x", "old").idle(20).stop("c");
    cluster.joinSeeds("a", ["x"]).wait(70).deploy("x", "new").idle(120);

    cluster.start("c", { seeds: ["y", "x"] }).wait(80);

    expect(cluster.ran("c")).toBe("new");
  });

  it("catches up in order on a cluster that merged with its own during the downtime", () => {
    const cluster = trio().deploy("a", "own").startAll("x", "y").deploy("x", "old").stop("c");
    deployHourly(cluster.joinSeeds("a", ["x"]).wait(70), "x");

    expect(cluster.start("c").wait(70).ran("c")).toBe(["own", ...HOURLY].join(" "));
  });

  it.each(["restarted", "new"])("catches up in order through a %s peer", (kind) => {
    const cluster = deployHourly(trio().stop("c"));
    const seed = kind === "new" ? "d" : "b";
    if (kind === "restarted") cluster.stop(seed);
    cluster.start(seed, { seeds: ["a"] }).wait(100);
    // The partition only decides which peer answers first.
    const outage = cluster.simulation.partition([[seed, "c"]]);
    cluster.start("c", { seeds: [seed] }).wait(0.05);
    outage.heal();

    cluster.wait(150).stop("c").start("c").wait(70);

    expect(cluster.ran("c")).toBe(HOURLY.join(" "));
  });

  it.each([1, 70])(
    "keeps the order if its first seed holds only the last of events %i minutes apart",
    (minutes) => {
      const cluster = trio().stop("c");
      for (const version of ["v1", "v2", "v3"])
        cluster.stop("a").start("a").wait(5).deploy("a", version).idle(minutes);
      cluster.wait(30).start("c", { seeds: ["a"] });
      const outage = cluster.simulation.isolate("b");
      cluster.wait(0.2);
      outage.heal();

      expect(cluster.joinSeeds("c", ["b"]).wait(10).ran("c")).toBe("v1 v2 v3");
    },
  );

  it.each([
    { minutes: 40, ran: "inside1 inside2 outside" },
    { minutes: 51, ran: "inside1 inside2 lost" },
  ])("that missed an event behind its clock $minutes minutes ago runs $ran", ({ minutes, ran }) => {
    const cluster = trio();
    const outage = cluster.simulation.isolate("c");
    cluster.wait(60).deploy("a", "outside").deploy("c", "inside1").deploy("c", "inside2");
    cluster.idle(minutes).stop("c");
    outage.heal();

    cluster.start("c").wait(70).stop("c").start("c").wait(70);

    expect(cluster.ran("c")).toBe(ran);
    expect(cluster.lostCount("c")).toBeLessThanOrEqual(1);
  });

  it("runs an event behind its clock at any age if it was sent after the restart", () => {
    const cluster = trio();
    const outage = cluster.simulation.isolate("c");
    cluster.wait(60).deploy("c", "inside1").deploy("c", "inside2").stop("c").start("c");
    cluster.deploy("a", "outside").idle(600);
    outage.heal();

    expect(cluster.wait(300).ran("c")).toBe("inside1 inside2 outside");
  });

  it.each([
    { count: 3, eventBufferSlots: 512 },
    { count: 10, eventBufferSlots: 4 },
    { count: 1_500, eventBufferSlots: 512 },
  ])("runs each event once after a period without eager gossip: %j", (situation) => {
    const { count, eventBufferSlots } = situation;
    const cluster = trio({ eventBufferSlots }).deploy("a", "before");
    cluster.stop("c").start("c", { isStandard: true }).wait(5);
    const versions = Array.from({ length: count }, (_, index) => `v${index}`);
    for (const version of versions) {
      cluster.call("a", (core, nowMs) =>
        core.userEvent("deploy", version, { coalesce: false }, nowMs),
      );
      cluster.wait(count > 10 ? 0.03 : 10);
    }
    cluster.wait(5).stop("c").deploy("a", "missed");

    cluster.start("c").wait(70).deploy("a", "after");

    expect(cluster.ran("c").split(" ").toSorted()).toEqual(
      ["before", ...versions, "missed", "after"].toSorted(),
    );
  });

  it("does not repeat an event that lost its ID on the way, while eager gossip was off", () => {
    const cluster = trio().stop("b").start("b", { isStandard: true }).stop("c").deploy("a", "v1");
    const outage = cluster.simulation.isolate("a");
    cluster
      .start("c", { seeds: ["b"], isStandard: true })
      .wait(5)
      .stop("c");
    outage.heal();
    const ranBefore = cluster.ran("c");

    cluster.start("c", { seeds: ["a"] }).wait(70);

    expect([ranBefore, cluster.ran("c")]).toEqual(["v1", "v1"]);
  });

  it("skips the history of a cluster that merged while eager gossip was off", () => {
    const cluster = trio().deploy("a", "v0").stop("c").start("c", { isStandard: true });
    cluster.startAll("x", "y").deploy("x", "old1").deploy("x", "old2").deploy("x", "old3");
    cluster.idle(600).stop("c").joinSeeds("a", ["x"]).wait(70).deploy("x", "new");
    const outage = cluster.simulation.partition([["c", "x"]]);
    cluster.start("c", { seeds: ["x"] }).wait(0.05);
    outage.heal();

    expect(cluster.wait(100).ran("c")).toBe("v0 new");
  });

  describe("whose seed lacks the first event of one sender", () => {
    function afterJoin(cluster = trio()): QuietCluster {
      cluster.stop("c").deploy("b", "v1").stop("a").start("a").wait(5);
      cluster.deploy("b", "v2").deploy("a", "v3").stop("b").wait(30);
      return cluster.start("c", { seeds: ["a"] }).wait(0.5);
    }

    it("holds back the other senders' events only briefly", () => {
      const cluster = afterJoin();

      expect([cluster.ran("c"), cluster.wait(3).ran("c")]).toEqual(["", "v3"]);
    });

    it("holds back no more events than its byte limit allows", () => {
      const cluster = afterJoin(trio({ eventBufferBytesLimit: 8_192 }));

      for (const version of ["v4", "v5", "v6"]) {
        const payload = version.padEnd(3_000);
        cluster.call("c", (core, nowMs) =>
          core.userEvent("deploy", payload, { coalesce: false }, nowMs),
        );
      }

      expect(cluster.wait(0.5).ran("c")).toContain("v3 v4 v5 v6");
    });

    it("delivers those events if it stops meanwhile", () => {
      expect(afterJoin().stop("c").ran("c")).toBe("v3");
    });
  });

  it("runs no missed event if its snapshot was deleted", () => {
    const cluster = trio().stop("c").deploy("a", "v1").idle(200);
    cluster.snapshots.delete("c");

    cluster.start("c").wait(200).deploy("a", "v2");

    expect(cluster.ran("c")).toBe("v2");
  });

  it.each(["sender", "holder"])("finds an event that only the %s still has", (survivor) => {
    const cluster = new QuietCluster().startAll("a", "sender", "holder", "c");
    cluster.stop("c").deploy("sender", "v1").stop("a").start("a").wait(5);
    cluster
      .deploy("sender", "v2")
      .stop(survivor === "sender" ? "holder" : "sender")
      .wait(90);

    cluster.start("c", { seeds: ["a"] }).wait(70);

    expect(cluster.ran("c")).toBe("v1 v2");
  });

  it("keeps its peers and positions after a single run with rejoinAfterLeave", () => {
    const cluster = trio().deploy("a", "v1").leave("c");
    cluster.start("c", { rejoinAfterLeave: true }).wait(10).stop("c").deploy("a", "v2");

    cluster.start("c").wait(1);

    expect([cluster.listed("c", "alive"), cluster.ran("c")]).toEqual([["a", "b", "c"], "v1 v2"]);
  });
});

describe("a member that starts from another member's snapshot", () => {
  /** One old event continues a session that the snapshot knows, and one starts a new session. */
  const withImage = (): QuietCluster =>
    trio()
      .deploy("a", "v1")
      .copySnapshot("c", "clone")
      .deploy("a", "reboot")
      .deploy("b", "reboot")
      .idle(600);

  it("catches up only on recent events", () => {
    const cluster = withImage().deploy("a", "v2").idle(10);

    cluster.start("clone").wait(10).deploy("a", "v3");

    expect(cluster.ran("clone")).toBe("v2 v3 lost");
  });

  it("logs the snapshot as the reason for the skipped events", () => {
    const { reports } = withImage().start("clone").wait(10);

    const losses = reports.flatMap(({ report }) => (report.kind === "events-lost" ? report : []));

    expect(losses.map(serfReportText)).toEqual([
      expect.stringMatching(/: 2 were skipped .* snapshot that .*does not list its name/),
    ]);
  });

  it("runs no old event if it restarts before it has reached a peer", () => {
    const cluster = withImage().start("clone").stop("clone");

    expect(cluster.start("clone").wait(70).deliveries("clone")).toEqual([]);
  });

  it("runs no old event if it restarts before it has reached a peer that holds the event", () => {
    const cluster = withImage().stop("b").start("b").wait(5);
    const outage = cluster.simulation.partition([["a", "c"]]);
    cluster
      .start("clone", { seeds: ["b"] })
      .wait(2)
      .stop("clone");
    outage.heal();

    cluster.start("clone", { seeds: ["a"] }).wait(70);

    expect(cluster.deliveries("clone")).toEqual([]);
  });

  it("runs no old event that its seed received in a replay", () => {
    const cluster = withImage()
      .start("d", { seeds: ["a"], replay: true })
      .wait(5);

    cluster
      .stop("a")
      .stop("b")
      .stop("c")
      .start("clone", { seeds: ["d"] })
      .wait(70);

    expect(cluster.deliveries("clone")).toEqual([]);
  });

  it("catches up on its own later downtime, however long", () => {
    const cluster = withImage().start("clone").wait(10).stop("clone").deploy("a", "v2").idle(600);

    expect(cluster.start("clone").wait(10).ran("clone")).toBe("v2 lost");
  });
});

it.each([1, 2])("a member that learns of a merge second-hand runs no history (seed %i)", (seed) => {
  // Push/pull is as rare as in a large cluster, so it does not spread the event clock in time.
  const cluster = new QuietCluster({ seed, swim: { pushPullIntervalMs: 300_000 } });
  const others = Array.from({ length: 8 }, (_, index) => `x${index}`);
  cluster.startAll("a", "b").startAll(...others);
  cluster.deploy("a", "old").deploy("b", "old").idle(120).joinSeeds("a", ["x0"]).wait(400);

  for (const name of others) cluster.joinSeeds(name, ["a"]).wait(1);
  for (const name of others) cluster.stop(name).start(name, { seeds: ["a"] });

  expect(others.map((name) => cluster.wait(5).ran(name)).join("")).toBe("");
});

describe("a replay", () => {
  it.each([1, 54, 600])("delivers events that are %i minutes old, once", (minutes) => {
    const cluster = trio().deploy("a", "v1").deploy("b", "v2").deploy("a", "v3").idle(minutes);
    const flags = { seeds: ["a", "b"], replay: true };

    cluster.start("d", flags).wait(5).stop("d").start("d", flags).wait(70);

    expect(cluster.ran("d")).toBe("v1 v2 v3");
  });

  it("delivers events that the seed caught up on after a restart", () => {
    const cluster = trio().deploy("b", "v1").stop("a").deploy("b", "v2").start("a").wait(10);

    cluster.start("d", { seeds: ["a"], replay: true }).wait(70);

    expect(cluster.ran("d")).toBe("v2");
  });

  it("delivers what any seed holds", () => {
    const cluster = trio().deploy("b", "v1").stop("a").start("a").wait(10);

    cluster.start("d", { seeds: ["a", "b"], replay: true }).wait(70);

    expect(cluster.ran("d")).toBe("v1");
  });
});

describe("a new member", () => {
  it("gets only the last minute of events from a seed that was waiting for peers", () => {
    const cluster = new QuietCluster().start("a");
    cluster.call("a", (core, nowMs) => core.expectCluster(nowMs));
    cluster.deploy("a", "old").idle(30).deploy("a", "recent");

    cluster.start("b", { seeds: ["a"] }).wait(70);

    expect(cluster.ran("b")).toBe("recent");
  });

  it("gets no event from before its join when an idle sender resumes in isolation", () => {
    const cluster = trio()
      .deploy("a", "old")
      .idle(120)
      .start("d", { seeds: ["b"] })
      .wait(40);
    const outage = cluster.simulation.isolate("a");
    cluster.wait(200).stop("d").deploy("a", "new");
    outage.heal();

    cluster.wait(70).start("d").wait(70);

    expect(cluster.ran("d")).toBe("new");
  });
});

describe("a member that joins through a stale seed", () => {
  /** Member `k` joins `b`, which has missed v1 and v2, and delivers v3. Then the partition heals. */
  function afterStaleJoin(cluster: QuietCluster): QuietCluster {
    const outage = cluster.simulation.isolate("b");
    cluster.wait(60).deploy("c", "v1").deploy("c", "v2").idle(70).start("k");
    outage.heal();
    const wider = cluster.simulation.partition([["b", "k"]]);
    cluster.joinSeeds("k", ["b"]).wait(40).deploy("b", "v3");
    wider.heal();
    return cluster.wait(300);
  }

  it.each(["a", "k"])("does not deliver the events that it skipped when %s restarts", (name) => {
    const cluster = afterStaleJoin(trio());

    cluster.stop(name).start(name).wait(100);

    expect(cluster.ran("k")).toBe("v3");
  });

  /** Member `k` joins `b`, and meets `c`, which has only v1, before it meets the sender `a`. */
  function afterPartialReport(meanwhile: (cluster: QuietCluster) => void): QuietCluster {
    const cluster = trio();
    const { simulation } = cluster;
    const outage = simulation.isolate("b");
    cluster.wait(60).deploy("a", "v1");
    const senderOutage = simulation.isolate("a");
    cluster.wait(60).idle(40).deploy("a", "v2").idle(30).start("k");
    outage.heal();
    const wider = simulation.partition([["b", "k"]]);
    cluster.joinSeeds("k", ["b"]).wait(40);
    wider.heal();
    meanwhile(cluster.joinSeeds("k", ["c"]).wait(60));
    senderOutage.heal();
    return cluster.joinSeeds("k", ["a"]).wait(100);
  }

  it("also skips the old events that its first peer did not know", () => {
    expect(afterPartialReport((cluster) => cluster.idle(40)).ran("k")).toBe("");
  });

  it("delivers only the new events of a session that its first peer took to be retired", () => {
    expect(afterPartialReport((cluster) => cluster.deploy("a", "v3")).ran("k")).toBe("v3");
  });

  it("does not deliver their copies without an ID after a restart", () => {
    const cluster = new QuietCluster().start("a", { isStandard: true });
    for (const name of ["b", "c"]) cluster.start(name, { seeds: ["a"] }).wait(40);
    afterStaleJoin(cluster).stop("k");
    // Only the member without eager gossip responds to the restarted member.
    cluster.simulation.partition([["a", "k"]]);

    cluster.start("k", { seeds: ["a"] }).wait(100);

    expect(cluster.ran("k")).toBe("v3");
  });
});

describe.each([1, 2, 3])("an old event that a peer fetched by anti-entropy (seed %i)", (seed) => {
  /** While `b` is down, `c` misses the gossip of v1 and fetches it. Then the sender `a` stops. */
  function afterRepair(): QuietCluster {
    const cluster = new QuietCluster({ seed }).startAll("a", "b", "c").stop("b").wait(60);
    const outage = cluster.simulation.isolate("c");
    cluster.call("a", (core, nowMs) => core.userEvent("deploy", "v1", { coalesce: false }, nowMs));
    cluster.wait(1.2);
    outage.heal();
    return cluster.wait(30).stop("a").idle(70);
  }

  it("is not delivered by a later member when the sender restarts", () => {
    const cluster = afterRepair();
    const outage = cluster.simulation.isolate("c");
    cluster.start("b").start("k", { seeds: ["b"] });
    cluster.wait(40).stop("b");
    outage.heal();
    cluster.joinSeeds("k", ["c"]).wait(100).deploy("c", "v2").wait(100);

    cluster.start("a", { seeds: ["k"] }).wait(200);

    expect(cluster.ran("k")).toBe("v2");
  });

  it("is reported as lost by a returning member if that peer has restarted", () => {
    const cluster = afterRepair().stop("c").start("c").wait(40);

    expect(cluster.start("b").wait(200).ran("b")).toBe("lost");
  });
});

it("a large event keeps its coalesce flag", () => {
  const cluster = trio().deploy("a", "v1", { coalesce: true, isLarge: true });

  expect(cluster.deliveries("b")).toMatchObject([{ coalesce: true }]);
});
