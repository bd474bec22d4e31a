/**
 * Random histories of a fleet, each followed by a key rotation that vouches for nobody. The test
 * knows which machines will return, and so which successes lock one out and which refusals were
 * needless.
 */
import { SerfError } from "@x/serf";
import { SeededRandom } from "@x/simulator";
import { runCount } from "@x/test-support";
import { afterEach, expect, it, vi } from "vitest";
import { MemorySnapshot } from "../support/memory-snapshot.ts";
import { isSuccess, OLD_KEY, RotatingCluster } from "../support/rotating-cluster.ts";

afterEach(() => vi.restoreAllMocks());

/** The one member that never restarts. No rotation can protect a machine that nobody remembers. */
const WITNESS = "m0";
/** Long enough for every member to detect a failure. */
const SETTLE_MS = 40_000;

const STEPS = ["reboot", "crash", "return", "restart", "forget", "join", "retire", "lose"] as const;

class Fleet {
  readonly cluster: RotatingCluster;
  /** The machines that are down, and will return with their old keys. */
  readonly away = new Set<string>();
  /** The machines that have left for good. */
  readonly retired = new Set<string>();
  readonly #snapshots = new Map<string, MemorySnapshot>();
  readonly #random: SeededRandom;
  #lastStarted = WITNESS;

  constructor(seed: number) {
    this.#random = new SeededRandom(seed).fork("history");
    this.cluster = new RotatingCluster({
      seed,
      memberCount: 6,
      network: { latency: { kind: "uniform", minMs: 0.5, maxMs: 20 } },
      environmentOf: (name) => {
        const snapshot =
          this.#snapshots.get(name) ?? new MemorySnapshot({ rejoinAfterLeave: true });
        this.#snapshots.set(name, snapshot);
        return { recovered: snapshot.recover(), snapshot: snapshot.open() };
      },
    });
  }

  /** Plays a few steps, and returns the member through which to rotate. */
  play(): string {
    const steps = Array.from({ length: this.#random.pick([1, 2, 3]) }, () =>
      this.#random.pick(STEPS),
    );
    // A member that has just started knows the least, so it rotates in most histories.
    const start = this.#random.pick(["join", "forget", "restart", undefined] as const);
    for (const step of start === undefined ? steps : [...steps, start]) {
      this.#step(step);
      this.cluster.simulation.runFor(SETTLE_MS);
    }
    return start === undefined ? this.#random.pick(this.cluster.running()) : this.#lastStarted;
  }

  /** Starts the machines that are away, and waits until all running members list each other. */
  bringBack(): void {
    for (const name of this.away) this.#start(name);
    const { cluster } = this;
    cluster.simulation.runUntil(() => cluster.agreesOn(cluster.running()), { withinMs: 120_000 });
  }

  #step(step: (typeof STEPS)[number]): void {
    const { cluster } = this;
    if (step === "return") return this.bringBack();
    if (step === "join") {
      const name = `late-${cluster.names.length}`;
      cluster.add(name);
      return this.#join(name);
    }
    const name = this.#random.pick(cluster.running().filter((each) => each !== WITNESS));
    if (step === "reboot" || step === "retire") cluster.leave(name);
    else cluster.simulation.crash(name);
    if (step === "reboot" || step === "crash") this.away.add(name);
    else if (step === "retire") this.retired.add(name);
    else if (step === "lose") {
      cluster.simulation.runFor(SETTLE_MS);
      cluster.forceLeave(WITNESS, name, { prune: true });
    } else {
      if (step === "forget") this.#snapshots.delete(name);
      this.#start(name);
    }
  }

  #start(name: string): void {
    this.away.delete(name);
    this.cluster.restart(name);
    this.#join(name);
  }

  #join(name: string): void {
    this.#lastStarted = name;
    this.cluster.join(name, WITNESS);
  }
}

it("locks nobody out after reboots, restarts without a snapshot and late joins", async () => {
  const counts = { rotated: 0, protected: 0, needless: 0, unknownToRotator: 0 };
  const historyCount = runCount(100);
  for (let seed = 1; seed <= historyCount; seed++) {
    const fleet = new Fleet(seed);
    const { cluster, away } = fleet;
    const via = fleet.play();
    if ([...away].some((name) => cluster.status(via, name) === undefined))
      counts.unknownToRotator++;

    const [result] = await cluster.rotate([via]);

    const isProtective = away.size > 0;
    counts[isSuccess(result) ? "rotated" : isProtective ? "protected" : "needless"] += 1;
    const isDue = !isProtective && fleet.retired.size === 0;
    const message = result instanceof SerfError ? result.message : "";
    // A machine that has left for good looks like one that reboots. Nothing else excuses a refusal.
    expect(isSuccess(result), `seed ${seed}: ${message}`).toBe(isDue);
    if (!isDue) {
      expect(new Set(cluster.savedKeys().flat()), `seed ${seed}`).toEqual(new Set([OLD_KEY]));
      fleet.bringBack();
      const [second] = await cluster.rotate([via, { assumeGone: [...fleet.retired] }]);
      expect(second, `seed ${seed}`).toMatchObject({ leftMembers: [...fleet.retired].toSorted() });
    }
    const keys = new Set(cluster.savedKeys(cluster.running()).flat());
    expect([keys.size, keys.has(OLD_KEY)], `seed ${seed}`).toEqual([1, false]);
    vi.restoreAllMocks();
  }
  // The histories must cover each outcome, or the checks above would prove little.
  expect(Object.entries(counts).filter(([, count]) => count === 0)).toEqual([]);
}, 300_000);
