/**
 * Tests how a member chooses its start offset, which is the first event that it delivers from a
 * sender session. Each test covers one case, and `random-history.ts` combines these cases.
 */
import type { RecoveredState } from "@x/serf";
import { describe, expect, it } from "vitest";
import { SETTLE_MS } from "../../src/events/start-offset/settling-rules.ts";
import { PRE_JOIN_WINDOW_MS } from "../../src/events/local-session.ts";
import { Cluster, type ClusterSetup } from "../support/cluster.ts";
import { MemorySnapshot } from "../support/memory-snapshot.ts";
import { DatagramReplayer } from "./datagram-replayer.ts";

const MINUTE_MS = 60_000;
/** Options of a standard-gossip peer. `Cluster` replaces the placeholder address. */
const STANDARD_GOSSIP = {
  swim: { eagerGossip: false, advertiseEndpoint: { address: "10.0.0.1", port: 1 } },
};

/** A cluster with chainable scenario steps, in which every member has a snapshot. */
class Scenario extends Cluster {
  readonly #snapshotOf: (name: string) => MemorySnapshot;

  constructor(memberCount: number, setup: Partial<ClusterSetup> = {}) {
    const snapshots = new Map<string, MemorySnapshot>();
    const snapshotOf = (name: string): MemorySnapshot =>
      snapshots.set(name, snapshots.get(name) ?? new MemorySnapshot()).get(name) as MemorySnapshot;
    const environmentOf = (name: string) => ({ snapshot: snapshotOf(name).open() });
    super({ seed: 1, memberCount, environmentOf, ...setup });
    this.#snapshotOf = snapshotOf;
    this.form().wait(3_000);
  }

  wait(ms: number): this {
    this.simulation.runFor(ms);
    return this;
  }

  send(sender: string, names: string, bytes = 0): this {
    for (const name of names.split(" ")) {
      this.call(sender, (core, nowMs) =>
        core.userEvent(name, new Uint8Array(bytes), { coalesce: false }, nowMs),
      );
    }
    return this;
  }

  arrive(name: string, seed: string): this {
    this.add(name);
    this.join(name, seed);
    return this.wait(100);
  }

  /** Adds a member that has seeds configured and is still trying to join them. */
  addJoining(name: string): this {
    this.add(name);
    this.call(name, (core, nowMs) => core.expectCluster(nowMs));
    return this;
  }

  kill(name: string): this {
    this.simulation.crash(name);
    return this;
  }

  /** Restarts a member from its snapshot and joins a seed, as `retry_join` does. */
  revive(name: string, seed: string, change: Partial<RecoveredState> = {}): this {
    this.restart(name, { recovered: { ...this.#snapshotOf(name).recover(), ...change } });
    this.join(name, seed);
    return this;
  }

  /**
   * Lists the events that a member delivered, followed by its loss reports. A report appears as
   * `-3` if three events were lost, and as `-?` if the count is unknown.
   */
  got(name: string): string {
    const losses = this.reports.flatMap(({ name: by, report }) =>
      by === name && report.kind === "events-lost"
        ? `-${report.mayBeMore ? "?" : report.count}`
        : [],
    );
    return [...this.userEvents(name), ...losses].join(" ");
  }
}

describe("a member that is joined by a peer before it reaches its seed", () => {
  it("delivers its last minute of events to the seed's cluster, but not the peer's events", () => {
    const scenario = new Scenario(2).addJoining("b").arrive("c", "b");
    scenario.send("b", "old").wait(70_000).send("b", "early").send("c", "island").wait(30_000);

    scenario.join("b", "m0");
    scenario.wait(1_000).send("b", "late").wait(100_000);

    expect([scenario.got("m0"), scenario.got("m1")]).toEqual(["early late", "early late"]);
    expect(scenario.got("c")).toBe("old island early late");
  });

  it("counts as joined once its seed has contacted it", () => {
    const scenario = new Scenario(1).addJoining("b");
    scenario.simulation.isolate("b").forMs(15_000);
    scenario.join("b", "m0");
    scenario.wait(16_000).join("m0", "b");

    scenario.wait(1_000).send("b", "before").wait(5_000).arrive("c", "b").wait(100_000);

    expect([scenario.got("m0"), scenario.got("c")]).toEqual(["before", ""]);
  });

  it("gives a new member no old events after a failed one-off join, or after ten minutes", () => {
    const scenario = new Scenario(1).kill("m0").addJoining("told").arrive("first", "told");
    scenario.add("once");
    scenario.join("once", "m0");
    scenario.wait(1_000).arrive("second", "once").send("once", "a").wait(5_000).arrive("c", "once");

    scenario
      .wait(PRE_JOIN_WINDOW_MS)
      .send("told", "b")
      .wait(5_000)
      .arrive("d", "told")
      .wait(100_000);

    expect([scenario.got("c"), scenario.got("d")]).toEqual(["", ""]);
  });
});

describe("when two clusters merge", () => {
  const past = Array<string>(400).fill("past").join(" ");
  const twoClusters = (seed: number): Scenario =>
    new Scenario(3, { seed }).arrive("b1", "b1").arrive("b2", "b1").wait(5_000);

  it("neither delivers the other's old events, even while they are still being gossiped", () => {
    const scenario = twoClusters(1).send("m0", past, 400).wait(15_000);

    scenario.join("m0", "b1");
    scenario.wait(3_000).send("m0", "new").wait(100_000);

    expect([scenario.got("b1"), scenario.got("b2")]).toEqual(["new", "new"]);
  });

  // In a merge, only the cluster with the higher ID changes its ID. Restarting a member on each
  // side covers both the side that changes its ID and the side that keeps it.
  it.each([5, 2 * SETTLE_MS + 5_000])(
    "a member that restarts %i ms later gets no old events",
    (ms) => {
      const scenario = twoClusters(1).send("m0", "east").send("b2", "west").wait(20_000);
      scenario.join("m1", "b1");

      scenario.wait(ms).kill("m1").kill("b1").wait(5_000).revive("m1", "m0").revive("b1", "b2");
      scenario.wait(100_000);

      expect([scenario.got("m1"), scenario.got("b1")]).toEqual(["east", "west"]);
    },
  );

  it("a member that was down gets no old events through a restarted peer", () => {
    const scenario = twoClusters(1).send("b2", "west").wait(20_000).kill("m2");
    scenario.join("m1", "b1");
    scenario.wait(5_000).kill("m1").revive("m1", "m0").wait(5_000).send("b2", "new");

    scenario.wait(1_000).revive("m2", "m1").wait(100_000);

    expect(scenario.got("m2")).toBe("new");
  });

  it("a member that was down gets no old events through the peer that merged the clusters", () => {
    const scenario = twoClusters(1).send("b2", "v1 v2 v3").wait(120_000).kill("m2").wait(10_000);
    scenario.join("m1", "b1");

    scenario.wait(100_000).revive("m2", "m1").wait(30_000);

    expect(scenario.got("m2")).toBe("");
  });

  it("a paused member gets the events that the other side sent after the merge", () => {
    const scenario = twoClusters(1).send("b2", "west").wait(20_000);
    scenario.simulation.pause("m2").forMs(40_000);

    scenario.join("m1", "b1");
    scenario.wait(5_000).send("b2", "new").wait(150_000);

    expect(scenario.got("m2")).toBe("new");
  });
});

describe("two members that both missed a cluster merge and sync with each other first", () => {
  function missMerger(between: (scenario: Scenario) => void): Scenario {
    const scenario = new Scenario(2).arrive("b1", "b1").arrive("b2", "b1").wait(5_000);
    scenario.send("b2", "west").wait(5_000).kill("m1");
    const partition = scenario.simulation.partition([["m1", "b2"]]);
    scenario.wait(40_000).join("m0", "b1");
    between(scenario.wait(5_000));
    scenario.wait(10_000).revive("m1", "b2").wait(5_000).send("b2", "new").wait(5_000);
    partition.heal();
    return scenario.wait(150_000);
  }

  it("report a loss when they learn the actual merge time", () => {
    const scenario = missMerger((during) => during.send("b2", "between"));

    expect(scenario.got("m1")).toBe("new -?");
  });

  it("report no loss if nothing was sent between the merge and their first sync", () => {
    expect(missMerger(() => {}).got("m1")).toBe("new");
  });
});

it("a member partitioned during a merge does not report the other side's old events as lost", () => {
  const scenario = new Scenario(2).addJoining("b").arrive("c", "b");
  const partition = scenario.simulation.isolate("m1");
  scenario.send("b", "old").wait(70_000).send("b", "early").wait(5_000).join("b", "m0");
  scenario.wait(5_000).kill("b").kill("c").wait(100_000);

  partition.heal();

  expect(scenario.wait(150_000).got("m1")).toBe("early");
});

describe("a member that restarts from a snapshot", () => {
  const WITHOUT_POSITIONS = { cluster: undefined, runs: undefined };

  it.each([
    { positions: "with", change: {} },
    { positions: "without", change: WITHOUT_POSITIONS },
  ])(
    "receives the events sent during its downtime even if it joins again, $positions positions",
    ({ change }) => {
      const scenario = new Scenario(3).send("m0", "a b").send("m1", "c").wait(1_000).kill("m2");
      scenario.send("m0", "d e").wait(10_000).revive("m2", "m0", change).wait(5_000);

      scenario.send("m1", "f").wait(100_000).kill("m2").revive("m2", "m0").wait(100_000);

      expect(scenario.got("m2")).toBe("a b c d e f");
    },
  );

  it("reports the loss of an event whose Lamport time is below that of its own last event", () => {
    const scenario = new Scenario(3);
    const partition = scenario.simulation.isolate("m2");
    scenario.send("m2", "a b c").send("m0", "low").wait(1_000);

    for (const name of scenario.names) scenario.kill(name);
    partition.heal();
    scenario.revive("m0", "m1").revive("m1", "m0").revive("m2", "m0").wait(200_000);

    expect(scenario.got("m2")).toBe("a b c -1");
  });

  it("receives an event with a low Lamport time even if the cluster ID was not saved yet", () => {
    const scenario = new Scenario(2).arrive("new", "m0");
    const partition = scenario.simulation.isolate("m0");
    scenario.send("m0", "low").send("m1", "a b c").wait(1_000).kill("new");

    scenario.revive("new", "m1", { cluster: undefined }).wait(1_000);
    partition.heal();

    expect(scenario.wait(100_000).got("new")).toBe("a b c low");
  });

  it("receives the events that standard-gossip peers sent during its downtime", () => {
    const scenario = new Scenario(2, { swim: { eagerGossip: false } })
      .send("m0", "a")
      .wait(2_000)
      .kill("m1");

    scenario.send("m0", "b").wait(20_000).revive("m1", "m0").wait(5_000);

    expect(scenario.got("m1")).toBe("a b");
  });

  it("reports a loss of unknown size if the snapshot has no positions", () => {
    const scenario = new Scenario(2, { options: { eventBufferSlots: 1 } })
      .send("m0", "a")
      .wait(1_000);
    scenario.kill("m1").send("m0", "b c").wait(1_000).send("m0", "d").wait(100_000);

    scenario.revive("m1", "m0", WITHOUT_POSITIONS).wait(100_000);

    expect(scenario.got("m1")).toBe("a d -?");
  });

  it("delivers what it missed after over an hour, excluding events from before its first join", () => {
    const scenario = new Scenario(2).send("m1", "a b").wait(5_000);
    scenario
      .wait(61 * MINUTE_MS)
      .arrive("away", "m0")
      .kill("away")
      .wait(MINUTE_MS);

    scenario
      .send("m0", "c d e")
      .wait(63 * MINUTE_MS)
      .revive("away", "m0")
      .wait(100_000);

    expect(scenario.got("away")).toBe("c d e");
  });
});

describe("a new member that joins through a standard-gossip peer", () => {
  const optionsOf = (name: string) => (name === "m0" || name === "new" ? {} : STANDARD_GOSSIP);

  it.each([1, 2])(
    "catches up after a partition during which it synced with another new member (%i)",
    (seed) => {
      // With a single slot in its event buffer, the standard-gossip peer passes on only the latest
      // event. The earlier events must therefore be recovered through anti-entropy.
      const options = { eventBufferSlots: 1 };
      const scenario = new Scenario(3, {
        seed,
        options,
        optionsOf: (name) => (name === "m1" ? STANDARD_GOSSIP : {}),
      });
      for (const name of ["new1", "new2"]) scenario.add(name);
      const partition = scenario.simulation.partition([["m0", "m2"]]);
      scenario.wait(60_000);
      for (const name of ["new1", "new2"]) scenario.join(name, "m1");
      scenario.wait(10_000).send("m0", "a b c").send("new1", "x y z").wait(10_000);

      partition.heal();

      scenario.wait(100_000);
      const sorted = (name: string): string => scenario.got(name).split(" ").toSorted().join(" ");
      expect(["m0", "new1", "new2"].map(sorted)).toEqual(Array(3).fill("a b c x y z"));
    },
  );

  it("catches up after a partition if it previously formed a separate cluster", () => {
    const scenario = new Scenario(3, {
      options: { eventBufferSlots: 1 },
      optionsOf: (name) => (name === "m1" ? STANDARD_GOSSIP : {}),
    });
    scenario.add("new1");
    scenario.arrive("new2", "new1");
    const partition = scenario.simulation.partition([["m0", "m2"]]);
    scenario.wait(60_000).join("new1", "m1");
    scenario.wait(10_000).send("m0", "a b c").wait(10_000);

    partition.heal();

    const sorted = (name: string): string => scenario.got(name).split(" ").toSorted().join(" ");
    scenario.wait(100_000);
    expect(sorted("new1")).toBe("a b c");
    // Only new1 received the seed's member list, so new2 may date the merge too late. It then skips
    // `a` and `b`, and must report a loss.
    expect(["a b c", "-? c"]).toContain(sorted("new2"));
  });

  it.each([1, 2])(
    "delivers its events to a cluster that has merged in the meantime (%i)",
    (seed) => {
      const scenario = new Scenario(2, {
        seed,
        options: { eventBufferSlots: 1 },
        optionsOf: (name) => (name === "m1" ? STANDARD_GOSSIP : {}),
      });
      for (const name of ["new", "x", "y"]) scenario.add(name);
      const partition = scenario.simulation.partition([["m1", "new"]]);
      scenario.join("y", "x");
      scenario.wait(60_000).join("new", "m1");
      scenario.wait(1_000).send("new", "a b c").wait(5_000).join("x", "m0");
      scenario.wait(5_000);

      partition.heal();

      expect(scenario.wait(100_000).got("m0").split(" ").toSorted().join(" ")).toBe("a b c");
    },
  );

  it("receives the events of a sender whose Lamport clock is behind", () => {
    const scenario = new Scenario(2, { optionsOf });
    const partition = scenario.simulation.isolate("m0");
    scenario.send("m1", "a b c d").arrive("new", "m1").wait(1_000).send("m0", "behind");

    partition.heal();

    expect(scenario.wait(100_000).got("new")).toBe("behind");
  });

  it("quickly finds the only other eager peer among 40 members", () => {
    const scenario = new Scenario(40, { optionsOf })
      .send("m0", "a b")
      .wait(10_000)
      .arrive("new", "m1");

    scenario.wait(2_000).send("m0", "c").wait(1_500);

    expect(scenario.got("new")).toBe("c");
  });
});

it("an event received through standard gossip is not redelivered after a restart", () => {
  const scenario = new Scenario(3, { optionsOf: (name) => (name === "m1" ? STANDARD_GOSSIP : {}) });
  scenario.kill("m2").send("m0", "deploy").wait(10_000);
  const partition = scenario.simulation.partition([["m0"]]);
  scenario.revive("m2", "m1").wait(5_000);
  expect(scenario.got("m2")).toBe("deploy");

  scenario.kill("m2").revive("m2", "m1").wait(1_000);
  partition.heal();

  expect(scenario.wait(60_000).send("m0", "next").wait(60_000).got("m2")).toBe("deploy next");
});

it.each([31, 56])("events stay in order after their sender was idle for %i minutes", (minutes) => {
  const scenario = new Scenario(3);
  const partition = scenario.simulation.isolate("m2");
  scenario
    .wait(30_000)
    .send("m0", "v1")
    .wait(minutes * MINUTE_MS);
  partition.heal();
  scenario.simulation.runUntil(() => scenario.status("m0", "m2") === "alive", {
    withinMs: 200_000,
  });

  scenario.send("m0", "v2").wait(100_000);

  expect(scenario.got("m2")).toBe("v1 v2");
});

it.each([0, 61])(
  "a member that joins %i minutes later ignores replayed event datagrams",
  (minutes) => {
    const scenario = new Scenario(2);
    const recorder = new DatagramReplayer(scenario, scenario.simulation.randomFor("recorder"));
    recorder.listenTo("m1");
    scenario.send("m0", "first second", 100).wait(1_000).kill("m0").revive("m0", "m1").wait(5_000);
    scenario
      .wait(minutes * MINUTE_MS)
      .arrive("new", "m0")
      .wait(10_000);

    expect(recorder.replayTo("new")).toBeGreaterThan(0);

    expect(scenario.wait(100_000).got("new")).toBe("");
  },
);

describe("a sender session with unknown or wrong timestamps", () => {
  it("is compared with the time of joining its cluster, not with a later merge", () => {
    const scenario = new Scenario(3).arrive("b", "b").arrive("b2", "b").send("b", "v w x y z");
    const partition = scenario.simulation.partition([["m0", "m1"]]);
    scenario.wait(5_000).send("m0", "low").join("m2", "b");
    scenario
      .wait(3 * SETTLE_MS)
      .kill("m0")
      .kill("m1")
      .revive("m0", "m1")
      .revive("m1", "m0");

    partition.heal();
    scenario.join("m2", "m0");

    expect(scenario.wait(200_000).got("m2")).toBe("-1");
  });

  it("belongs to the cluster that its sender joined, even after an hour", () => {
    const scenario = new Scenario(2).kill("m1");
    scenario.add("job");

    scenario.send("job", "done").join("job", "m0");
    scenario.wait(63 * MINUTE_MS).revive("m1", "m0");

    expect(scenario.wait(100_000).got("m1")).toBe("done");
  });

  it("does not take its timestamps from a member that has evicted its pre-join events", () => {
    const scenario = new Scenario(2, { options: { eventBufferSlots: 1 } })
      .addJoining("b")
      .arrive("c", "b");
    scenario.wait(1_000).send("b", "early").wait(50_000).send("c", "tick");
    const paused = scenario.simulation.pause("m1");
    scenario.wait(5_000).join("b", "m0");
    scenario.wait(2_000).kill("b").wait(10_000);

    scenario.simulation.impair({ from: ["m0"], to: ["m1"], lossRatio: 1 }).forMs(20_000);
    paused.heal();
    scenario.join("m1", "c");

    expect(scenario.wait(150_000).got("m1")).toBe("early");
  });
});
