/** Where a member begins in a run, case by case. `random-history.ts` combines these. */
import type { RecoveredState } from "@x/serf";
import { describe, expect, it } from "vitest";
import { SETTLE_MS } from "../../src/events/start-offset/join-times.ts";
import { PRE_JOIN_WINDOW_MS } from "../../src/events/local-session.ts";
import { Cluster, type ClusterSetup } from "../support/cluster.ts";
import { MemorySnapshot } from "../support/memory-snapshot.ts";
import { DatagramReplayer } from "./datagram-replayer.ts";

const MINUTE_MS = 60_000;
/** The cluster gives each member its own address. */
const PLAIN = { swim: { eagerGossip: false, advertiseEndpoint: { address: "10.0.0.1", port: 1 } } };

/** Each member has a snapshot. */
class Story extends Cluster {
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

  /** It will try until it has joined. */
  addTold(name: string): this {
    this.add(name);
    this.call(name, (core, nowMs) => core.expectCluster(nowMs));
    return this;
  }

  kill(name: string): this {
    this.simulation.crash(name);
    return this;
  }

  /** From its snapshot, and with a join, as `retry_join` makes it. */
  revive(name: string, seed: string, change: Partial<RecoveredState> = {}): this {
    this.restart(name, { recovered: { ...this.#snapshotOf(name).recover(), ...change } });
    this.join(name, seed);
    return this;
  }

  /** The events of a member, and then its losses: `-3`, or `-?` without a number. */
  got(name: string): string {
    const losses = this.reports.flatMap(({ name: by, report }) =>
      by === name && report.kind === "events-lost"
        ? `-${report.mayBeMore ? "?" : report.count}`
        : [],
    );
    return [...this.userEvents(name), ...losses].join(" ");
  }
}

describe("a member that was told where to join, and is joined first", () => {
  it("gives its events of the last minute to that cluster, and those of the other member to nobody", () => {
    const story = new Story(2).addTold("b").arrive("c", "b");
    story.send("b", "old").wait(70_000).send("b", "early").send("c", "island").wait(30_000);

    story.join("b", "m0");
    story.wait(1_000).send("b", "late").wait(100_000);

    expect([story.got("m0"), story.got("m1")]).toEqual(["early late", "early late"]);
    expect(story.got("c")).toBe("old island early late");
  });

  it("has joined when its seed has reached it", () => {
    const story = new Story(1).addTold("b");
    story.simulation.isolate("b").forMs(15_000);
    story.join("b", "m0");
    story.wait(16_000).join("m0", "b");

    story.wait(1_000).send("b", "before").wait(5_000).arrive("c", "b").wait(100_000);

    expect([story.got("m0"), story.got("c")]).toEqual(["before", ""]);
  });

  it("gives a newcomer no old events after a join that is not repeated, or after ten minutes", () => {
    const story = new Story(1).kill("m0").addTold("told").arrive("first", "told");
    story.add("once");
    story.join("once", "m0");
    story.wait(1_000).arrive("second", "once").send("once", "a").wait(5_000).arrive("c", "once");

    story.wait(PRE_JOIN_WINDOW_MS).send("told", "b").wait(5_000).arrive("d", "told").wait(100_000);

    expect([story.got("c"), story.got("d")]).toEqual(["", ""]);
  });
});

describe("two clusters that become one", () => {
  const past = Array<string>(400).fill("past").join(" ");
  const twoClusters = (seed: number): Story =>
    new Story(3, { seed }).arrive("b1", "b1").arrive("b2", "b1").wait(5_000);

  it("do not run each other's past, although gossip still repeats it", () => {
    const story = twoClusters(1).send("m0", past, 400).wait(15_000);

    story.join("m0", "b1");
    story.wait(3_000).send("m0", "new").wait(100_000);

    expect([story.got("b1"), story.got("b2")]).toEqual(["new", "new"]);
  });

  // The cluster with the higher id takes the other one's, so both sides restart.
  it.each([5, 2 * SETTLE_MS + 5_000])("nor does a member that restarts %i ms later", (ms) => {
    const story = twoClusters(1).send("m0", "east").send("b2", "west").wait(20_000);
    story.join("m1", "b1");

    story.wait(ms).kill("m1").kill("b1").wait(5_000).revive("m1", "m0").revive("b1", "b2");
    story.wait(100_000);

    expect([story.got("m1"), story.got("b1")]).toEqual(["east", "west"]);
  });

  it("nor one that was down meanwhile, and hears of it from a member that has restarted", () => {
    const story = twoClusters(1).send("b2", "west").wait(20_000).kill("m2");
    story.join("m1", "b1");
    story.wait(5_000).kill("m1").revive("m1", "m0").wait(5_000).send("b2", "new");

    story.wait(1_000).revive("m2", "m1").wait(100_000);

    expect(story.got("m2")).toBe("new");
  });

  it("nor one that was down meanwhile, and joins the member that has made the merger", () => {
    const story = twoClusters(1).send("b2", "v1 v2 v3").wait(120_000).kill("m2").wait(10_000);
    story.join("m1", "b1");

    story.wait(100_000).revive("m2", "m1").wait(30_000);

    expect(story.got("m2")).toBe("");
  });

  it("a member that is paused meanwhile gets what the other side has sent since", () => {
    const story = twoClusters(1).send("b2", "west").wait(20_000);
    story.simulation.pause("m2").forMs(40_000);

    story.join("m1", "b1");
    story.wait(5_000).send("b2", "new").wait(150_000);

    expect(story.got("m2")).toBe("new");
  });
});

describe("two members that have both missed a merger, and meet each other first", () => {
  function missMerger(between: (story: Story) => void): Story {
    const story = new Story(2).arrive("b1", "b1").arrive("b2", "b1").wait(5_000);
    story.send("b2", "west").wait(5_000).kill("m1");
    const cut = story.simulation.partition([["m1", "b2"]]);
    story.wait(40_000).join("m0", "b1");
    between(story.wait(5_000));
    story.wait(10_000).revive("m1", "b2").wait(5_000).send("b2", "new").wait(5_000);
    cut.heal();
    return story.wait(150_000);
  }

  it("report a loss when they learn the true date", () => {
    const story = missMerger((during) => during.send("b2", "between"));

    expect(story.got("m1")).toBe("new -?");
  });

  it("report none if nothing was sent between the two dates", () => {
    expect(missMerger(() => {}).got("m1")).toBe("new");
  });
});

it("a member that was cut off during a merger reports no loss of the other side's past", () => {
  const story = new Story(2).addTold("b").arrive("c", "b");
  const cut = story.simulation.isolate("m1");
  story.send("b", "old").wait(70_000).send("b", "early").wait(5_000).join("b", "m0");
  story.wait(5_000).kill("b").kill("c").wait(100_000);

  cut.heal();

  expect(story.wait(150_000).got("m1")).toBe("early");
});

describe("a restart from a snapshot is no new arrival", () => {
  const WITHOUT_POSITIONS = { cluster: undefined, runs: undefined };

  it.each([
    { positions: "with", change: {} },
    { positions: "without", change: WITHOUT_POSITIONS },
  ])(
    "it brings the events of the downtime, also with a join, $positions positions",
    ({ change }) => {
      const story = new Story(3).send("m0", "a b").send("m1", "c").wait(1_000).kill("m2");
      story.send("m0", "d e").wait(10_000).revive("m2", "m0", change).wait(5_000);

      story.send("m1", "f").wait(100_000).kill("m2").revive("m2", "m0").wait(100_000);

      expect(story.got("m2")).toBe("a b c d e f");
    },
  );

  it("it reports the loss of an event whose time is below that of its own last one", () => {
    const story = new Story(3);
    const cut = story.simulation.isolate("m2");
    story.send("m2", "a b c").send("m0", "low").wait(1_000);

    for (const name of story.names) story.kill(name);
    cut.heal();
    story.revive("m0", "m1").revive("m1", "m0").revive("m2", "m0").wait(200_000);

    expect(story.got("m2")).toBe("a b c -1");
  });

  it("also if it had not saved its cluster yet, and has seen later Lamport times", () => {
    const story = new Story(2).arrive("new", "m0");
    const cut = story.simulation.isolate("m0");
    story.send("m0", "low").send("m1", "a b c").wait(1_000).kill("new");

    story.revive("new", "m1", { cluster: undefined }).wait(1_000);
    cut.heal();

    expect(story.wait(100_000).got("new")).toBe("a b c low");
  });

  it("also those of plain members", () => {
    const story = new Story(2, { swim: { eagerGossip: false } })
      .send("m0", "a")
      .wait(2_000)
      .kill("m1");

    story.send("m0", "b").wait(20_000).revive("m1", "m0").wait(5_000);

    expect(story.got("m1")).toBe("a b");
  });

  it("without positions it reports a loss, but cannot count it", () => {
    const story = new Story(2, { options: { eventBufferSlots: 1 } }).send("m0", "a").wait(1_000);
    story.kill("m1").send("m0", "b c").wait(1_000).send("m0", "d").wait(100_000);

    story.revive("m1", "m0", WITHOUT_POSITIONS).wait(100_000);

    expect(story.got("m1")).toBe("a d -?");
  });

  it("after over an hour it reports what it has missed, and nothing from before its first join", () => {
    const story = new Story(2).send("m1", "a b").wait(5_000);
    story
      .wait(61 * MINUTE_MS)
      .arrive("away", "m0")
      .kill("away")
      .wait(MINUTE_MS);

    story
      .send("m0", "c d e")
      .wait(63 * MINUTE_MS)
      .revive("away", "m0")
      .wait(100_000);

    expect(story.got("away")).toBe("-3");
  });
});

describe("a newcomer that joins through a plain member", () => {
  const optionsOf = (name: string) => (name === "m0" || name === "new" ? {} : PLAIN);

  it.each([1, 2])("catches up after a cut in which it has met another newcomer (%i)", (seed) => {
    // With one slot the plain member passes on only the last event.
    const options = { eventBufferSlots: 1 };
    const story = new Story(3, {
      seed,
      options,
      optionsOf: (name) => (name === "m1" ? PLAIN : {}),
    });
    for (const name of ["new1", "new2"]) story.add(name);
    const cut = story.simulation.partition([["m0", "m2"]]);
    story.wait(60_000);
    for (const name of ["new1", "new2"]) story.join(name, "m1");
    story.wait(10_000).send("m0", "a b c").send("new1", "x y z").wait(10_000);

    cut.heal();

    story.wait(100_000);
    const sorted = (name: string): string => story.got(name).split(" ").toSorted().join(" ");
    expect(["m0", "new1", "new2"].map(sorted)).toEqual(Array(3).fill("a b c x y z"));
  });

  it("catches up after a cut if it had a cluster of its own before", () => {
    const story = new Story(3, {
      options: { eventBufferSlots: 1 },
      optionsOf: (name) => (name === "m1" ? PLAIN : {}),
    });
    story.add("new1");
    story.arrive("new2", "new1");
    const cut = story.simulation.partition([["m0", "m2"]]);
    story.wait(60_000).join("new1", "m1");
    story.wait(10_000).send("m0", "a b c").wait(10_000);

    cut.heal();

    const sorted = (name: string): string => story.got(name).split(" ").toSorted().join(" ");
    story.wait(100_000);
    expect(sorted("new1")).toBe("a b c");
    // It lacks the names, and may learn the date of the merger too late.
    expect(["a b c", "-? c"]).toContain(sorted("new2"));
  });

  it.each([1, 2])("gives its events to a cluster that has merged meanwhile (%i)", (seed) => {
    const story = new Story(2, {
      seed,
      // Reconnect attempts are random, and one must succeed while the events are still retained.
      options: { eventBufferSlots: 1, reconnectIntervalMs: 5_000 },
      optionsOf: (name) => (name === "m1" ? PLAIN : {}),
    });
    for (const name of ["new", "x", "y"]) story.add(name);
    const cut = story.simulation.partition([["m1", "new"]]);
    story.join("y", "x");
    story.wait(60_000).join("new", "m1");
    story.wait(1_000).send("new", "a b c").wait(5_000).join("x", "m0");
    story.wait(5_000);

    cut.heal();

    expect(story.wait(100_000).got("m0").split(" ").toSorted().join(" ")).toBe("a b c");
  });

  it("gets the events of a sender whose Lamport time has stood still", () => {
    const story = new Story(2, { optionsOf });
    const cut = story.simulation.isolate("m0");
    story.send("m1", "a b c d").arrive("new", "m1").wait(1_000).send("m0", "behind");

    cut.heal();

    expect(story.wait(100_000).got("new")).toBe("behind");
  });

  it("finds the only other member of ours among 40 at once", () => {
    const story = new Story(40, { optionsOf }).send("m0", "a b").wait(10_000).arrive("new", "m1");

    story.wait(2_000).send("m0", "c").wait(1_500);

    expect(story.got("new")).toBe("c");
  });
});

it("a member that has got the plain copy of an event does not run it again after a restart", () => {
  const story = new Story(3, { optionsOf: (name) => (name === "m1" ? PLAIN : {}) });
  story.kill("m2").send("m0", "deploy").wait(10_000);
  const cut = story.simulation.partition([["m0"]]);
  story.revive("m2", "m1").wait(5_000);
  expect(story.got("m2")).toBe("deploy");

  story.kill("m2").revive("m2", "m1").wait(1_000);
  cut.heal();

  expect(story.wait(60_000).send("m0", "next").wait(60_000).got("m2")).toBe("deploy next");
});

it.each([
  { minutes: 31, got: "v1 v2" },
  { minutes: 56, got: "v2 -1" },
])("a sender that was quiet keeps its order: %j", ({ got, minutes }) => {
  const story = new Story(3);
  const cut = story.simulation.isolate("m2");
  story
    .wait(30_000)
    .send("m0", "v1")
    .wait(minutes * MINUTE_MS);
  cut.heal();
  story.simulation.runUntil(() => story.status("m0", "m2") === "alive", { withinMs: 200_000 });

  story.send("m0", "v2").wait(100_000);

  expect(story.got("m2")).toBe(got);
});

it.each([0, 61])("a newcomer runs no recorded event, after %i minutes", (minutes) => {
  const story = new Story(2);
  const recorder = new DatagramReplayer(story, story.simulation.randomFor("recorder"));
  recorder.listenTo("m1");
  story.send("m0", "first second", 100).wait(1_000).kill("m0").revive("m0", "m1").wait(5_000);
  story
    .wait(minutes * MINUTE_MS)
    .arrive("new", "m0")
    .wait(10_000);

  expect(recorder.replayTo("new")).toBeGreaterThan(0);

  expect(story.wait(100_000).got("new")).toBe("");
});

describe("a run whose dates are unknown or wrong", () => {
  it("is judged by the arrival in its own cluster, and not by a later merger", () => {
    const story = new Story(3).arrive("b", "b").arrive("b2", "b").send("b", "v w x y z");
    const cut = story.simulation.partition([["m0", "m1"]]);
    story.wait(5_000).send("m0", "low").join("m2", "b");
    story
      .wait(3 * SETTLE_MS)
      .kill("m0")
      .kill("m1")
      .revive("m0", "m1")
      .revive("m1", "m0");

    cut.heal();
    story.join("m2", "m0");

    expect(story.wait(200_000).got("m2")).toBe("-1");
  });

  it("belongs to the cluster that its sender has joined, also after an hour", () => {
    const story = new Story(2).kill("m1");
    story.add("job");

    story.send("job", "done").join("job", "m0");
    story.wait(63 * MINUTE_MS).revive("m1", "m0");

    expect(story.wait(100_000).got("m1")).toBe("-1");
  });

  it("is not dated by a member that has forgotten its events from before the join", () => {
    const story = new Story(2, { options: { eventBufferSlots: 1 } }).addTold("b").arrive("c", "b");
    story.wait(1_000).send("b", "early").wait(50_000).send("c", "tick");
    const paused = story.simulation.pause("m1");
    story.wait(5_000).join("b", "m0");
    story.wait(2_000).kill("b").wait(10_000);

    story.simulation.impair({ from: ["m0"], to: ["m1"], lossRatio: 1 }).forMs(20_000);
    paused.heal();
    story.join("m1", "c");

    expect(story.wait(150_000).got("m1")).toBe("early");
  });
});
