/** Tests which user events a member delivers after it has replaced HashiCorp Serf. */
import { seeds } from "@x/simulator";
import { describe, expect, it } from "vitest";
import { QuietCluster, type StartFlags } from "../support/quiet-cluster.ts";

const SEEDS = seeds(4);

class MigratingCluster extends QuietCluster {
  constructor(unmigrated: readonly string[], seed = 1) {
    // As in a large cluster, two given members rarely meet in a push/pull.
    super({ seed, swim: { pushPullIntervalMs: 90_000 } });
    for (const name of unmigrated) this.unmigrated.add(name);
  }

  /** Starts this build on a stopped member. */
  migrate(name: string, flags?: StartFlags): this {
    this.unmigrated.delete(name);
    return this.start(name, flags);
  }
}

describe.each([
  { peers: "HashiCorp Serf", unmigrated: ["a", "b", "web"] },
  { peers: "this build", unmigrated: ["web"] },
])("the first start among peers that run $peers", ({ unmigrated }) => {
  function afterSkippedReboot(): MigratingCluster {
    const cluster = new MigratingCluster(unmigrated).startAll("a", "b");
    cluster.deploy("a", "reboot").wait(10);
    return cluster.start("web", { seeds: ["a"] }).wait(5);
  }

  it.each([{ seeds: ["a"] }, { seeds: [] }])("skips events from before the join: %j", (flags) => {
    const cluster = afterSkippedReboot().stop("web");

    cluster.migrate("web", flags).wait(5).deploy("a", "v1");

    expect(cluster.ran("web")).toBe("v1");
  });

  it("saves its join, so that the next restart catches up", () => {
    const cluster = afterSkippedReboot().stop("web").migrate("web").wait(5);

    cluster.stop("web").deploy("a", "v1").start("web").wait(5);

    expect(cluster.ran("web")).toBe("v1");
  });

  it("catches up on the downtime if the snapshot records an event", () => {
    const cluster = afterSkippedReboot().deploy("a", "v1").stop("web").deploy("a", "v2");

    cluster.migrate("web", { seeds: ["a"] }).wait(5);

    expect(cluster.ran("web")).toBe("v1 v2");
  });

  it.each([0, 1])("replays old events once if a join asks for them after %i s", (seconds) => {
    const cluster = afterSkippedReboot().stop("web").deploy("a", "v1");

    cluster.migrate("web").wait(seconds).joinSeeds("web", ["a", "b"], true).wait(5);
    cluster.stop("web").start("web", { seeds: ["a"], replay: true });

    expect(cluster.wait(5).deploy("a", "v2").ran("web")).toBe("reboot v1 v2");
  });

  it("replays old events before new ones, even if the seed of the replay is slow", () => {
    const cluster = afterSkippedReboot().stop("web").deploy("a", "v1");

    cluster.migrate("web", { replay: true }).wait(2).deploy("a", "v2");

    expect(cluster.joinSeeds("web", ["b"], true).wait(5).ran("web")).toBe("reboot v1 v2");
  });

  it("does not replay the events that an explicit join has skipped", () => {
    const cluster = afterSkippedReboot().stop("web").migrate("web").wait(1);

    cluster.joinSeeds("web", ["a"]).wait(1).joinSeeds("web", ["a"], true).wait(5);

    expect(cluster.ran("web")).toBe("");
  });
});

describe.each(SEEDS)("an idle sender's old events (seed %i)", (seed) => {
  /** Only `b` is migrated. It has been idle for so long that its acks carry no digest. */
  function withIdleSender(): MigratingCluster {
    const names = ["a", "b", "c", "d"];
    const cluster = new MigratingCluster(names, seed).startAll(...names);
    return cluster.stop("b").migrate("b").wait(1).deploy("b", "v1").deploy("a", "v2").wait(70);
  }

  it.each([
    { name: "c", ran: "v1 v2 v3" },
    { name: "new", ran: "v3" },
  ])("do not run if $name restarts before it has reached the sender", ({ name, ran }) => {
    const cluster = withIdleSender().stop("c").stop("d");
    const outage = cluster.simulation.impair({ from: [name, "d"], to: ["b"], lossRatio: 1 });
    for (const one of [name, "d"]) cluster.migrate(one, { seeds: ["a"] }).wait(1);
    cluster.joinSeeds("d", [name]).wait(35).joinSeeds("d", [name]).wait(1).stop(name);
    outage.heal();
    expect(cluster.snapshots.get(name)?.recover()).toHaveProperty("cluster");

    cluster
      .start(name, { seeds: ["b"] })
      .wait(5)
      .deploy("b", "v3");

    expect(cluster.ran(name)).toBe(ran);
  });

  it("have a saved position once the sender has contacted a new member", () => {
    const cluster = withIdleSender();

    cluster.start("new", { seeds: ["a"] }).wait(25);

    expect(cluster.snapshots.get("new")?.recover().runs).toMatchObject([{ next: 2 }]);
  });
});

it.each(SEEDS)("members that migrate inside a partition lose no event (seed %i)", (seed) => {
  const [inside, outside] = [
    ["web", "db"],
    ["a", "b"],
  ];
  const cluster = new MigratingCluster(inside, seed).startAll(...outside, ...inside);
  cluster.stop("web").stop("db");
  const outages = [
    cluster.simulation.impair({ from: inside, to: outside, lossRatio: 1 }),
    cluster.simulation.impair({ from: outside, to: inside, lossRatio: 1 }),
  ];
  cluster.migrate("db").migrate("web").wait(35).deploy("db", "inner").deploy("a", "outer").wait(20);

  for (const outage of outages) outage.heal();

  cluster.wait(200);
  expect([cluster.ran("a"), cluster.ran("web")]).toEqual(["outer inner", "inner outer"]);
});

it.each(SEEDS)("a migration after a cluster merge causes no loss report (seed %i)", (seed) => {
  const cluster = new MigratingCluster(["a", "b", "c"], seed).startAll("a", "b", "c");
  cluster.deploy("a", "marker").stop("b").migrate("b").wait(5);
  cluster
    .start("new", { seeds: ["b"] })
    .wait(5)
    .deploy("b", "b1");
  cluster.startAll("x", "y").deploy("x", "x1").joinSeeds("x", ["b"]).wait(5);
  cluster.deploy("b", "b2").deploy("x", "x2").stop("c");
  const outage = cluster.simulation.impair({
    from: ["c"],
    to: ["b", "new", "x", "y"],
    lossRatio: 1,
  });

  cluster.migrate("c", { seeds: ["a"] }).wait(1);
  outage.heal();
  cluster.deploy("c", "c1").joinSeeds("c", ["b", "x"]).deploy("x", "x3").wait(90);

  expect(cluster.names.filter((name) => cluster.lostCount(name) > 0)).toEqual([]);
});
