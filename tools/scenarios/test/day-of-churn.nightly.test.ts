import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { Serf, type KeyOutcome } from "@x/serf";
import { SeededRandom } from "@x/simulator";
import { Keyring } from "@x/swim";
import { beforeAll, describe, expect, it } from "vitest";
import { monotonicClocks } from "../../../packages/serf/test/simulation/checkers/monotonic-clocks.ts";
import { DeliveredOnce } from "../../../packages/serf/test/simulation/checkers/delivered-once.ts";
import { limitsHold } from "../../../packages/serf/test/simulation/checkers/limits-hold.ts";
import { noLostTimers } from "../../../packages/serf/test/simulation/checkers/no-lost-timers.ts";
import { census, type Census } from "../src/heap-census.ts";
import { Cluster } from "../src/cluster.ts";
import { toyCipher } from "../src/toy-cipher.ts";
import { ofSerf } from "../src/checkers.ts";

const HOUR_MS = 3_600_000;
const MINUTE_MS = 60_000;
const HOURS = 24;
/**
 * How many times during the day the test measures the members' collections. Measuring is slow, so
 * it happens only once every two virtual hours.
 */
const SAMPLES = 12;
const SEED = 24;
/** The members that run all day. The sizes of their maps, sets and arrays are checked for leaks. */
const STABLE_MEMBERS = ["m0", "m1"];
/** The members that are the targets of crashes and other faults. */
const VICTIMS = ["m2", "m3"];

/** A soak test cluster that runs for a virtual day with continuous traffic, faults and churn. */
class Day {
  readonly censuses: Census[][] = STABLE_MEMBERS.map(() => []);
  readonly heapBytes: number[] = [];
  readonly counts = new Map<string, number>();
  readonly cluster: Cluster;
  readonly deliveredOnce = new DeliveredOnce();
  readonly #random = new SeededRandom(SEED).fork("day");
  readonly #rings = new Map<string, Keyring>();
  #key = keyOf(0);
  #keyCount = 0;
  #newcomerCount = 0;
  /**
   * Whether a key rotation is in progress. No faults are injected meanwhile, because a crashed
   * member would miss the rotation and restart with a stale key.
   */
  #areKeysChanging = false;

  constructor() {
    this.cluster = new Cluster({
      seed: SEED,
      layer: "serf",
      digest: false,
      keepEvents: 64,
      // Give each core its own pool of member records. A crashed core never releases its
      // references, so a shared pool would appear to leak.
      sharesRecords: false,
      aead: toyCipher,
      // The WAN profile's long intervals speed up the test. `lostMemberLimit` is low so that the
      // test reaches it.
      swim: { profile: "wan", compress: false, lostMemberLimit: 8 },
      swimOf: (name) => ({ keyring: this.#ring(name) }),
      serf: {
        // Short timeouts let the test observe members being reaped.
        reconnectTimeoutMs: 20 * MINUTE_MS,
        tombstoneTimeoutMs: 20 * MINUTE_MS,
        memberCoalesce: { coalescePeriodMs: 5_000, quiescentPeriodMs: 1_000 },
        userCoalesce: { coalescePeriodMs: 5_000, quiescentPeriodMs: 1_000 },
      },
      network: {
        latency: { kind: "uniform", minMs: 0.5, maxMs: 5 },
        lossRatio: 0.001,
        minChunkBytes: 16_384,
      },
      checkers: [
        ofSerf(monotonicClocks()),
        ofSerf(limitsHold()),
        ofSerf(noLostTimers(() => false)),
        ofSerf(this.deliveredOnce),
      ],
      onEvent: (name, event) => {
        if ("members" in event || event.kind === "user" || event.kind === "query") {
          this.#count(`told: ${event.kind}`);
        }
        if (event.kind === "query") event.respond(new Uint8Array([1]));
        if (event.kind !== "user" && event.kind !== "query") return;
        // Check for duplicates per process lifetime, because a member may redeliver events after
        // restarting with a lost or torn snapshot.
        this.deliveredOnce.hear(`${name} life ${this.counted(`lives of ${name}`)}`, event);
      },
      onReport: (_name, { kind }) => {
        if (kind === "refuting") this.#count("refutations");
      },
      replayHint: () => "npx vitest run tools/scenarios/test/day-of-churn.nightly.test.ts",
    });
  }

  live(): void {
    const { simulation } = this.cluster;
    for (const name of [...STABLE_MEMBERS, ...VICTIMS]) this.cluster.add(name);
    for (const name of [...STABLE_MEMBERS, ...VICTIMS].slice(1)) this.cluster.join(name, "m0");
    this.#everyMs(2 * MINUTE_MS, () => this.#sendTraffic());
    this.#everyMs(13 * MINUTE_MS, () => this.#injectFault());
    this.#everyMs(17 * MINUTE_MS, () => this.#addTemporaryMember());
    this.#everyMs(HOUR_MS, () => this.#changeKeys());
    for (let index = 0; index < SAMPLES; index += 1) {
      simulation.runFor((HOURS * HOUR_MS) / SAMPLES);
      STABLE_MEMBERS.forEach((name, index) =>
        this.censuses[index]?.push(census(this.cluster.core(name))),
      );
      this.heapBytes.push(heapBytes());
    }
    simulation.runFor(20 * MINUTE_MS);
  }

  counted(what: string): number {
    return this.counts.get(what) ?? 0;
  }

  /** Returns each running member's keyring as a string. */
  rings(): readonly string[] {
    const { simulation } = this.cluster;
    return simulation.names
      .filter((name) => simulation.isRunning(name))
      .map((name) =>
        this.#ring(name)
          .keys.map((key) => key.join())
          .join(" "),
      );
  }

  #everyMs(periodMs: number, action: () => void): void {
    this.cluster.simulation.after(periodMs, () => {
      if (this.cluster.nowMs > HOURS * HOUR_MS) return;
      action();
      this.#everyMs(periodMs, action);
    });
  }

  #sendTraffic(): void {
    const speaker = this.#random.pick(this.#running());
    const round = this.counted("rounds of talk");
    this.#count("rounds of talk");
    this.cluster.simulation.call(speaker, (core, nowMs) => {
      if (!(core instanceof Serf)) return;
      core.userEvent(`event ${round}`, new Uint8Array(16), { coalesce: round % 2 === 0 }, nowMs);
      core.query(`query ${round}`, undefined, { ack: true }, {}, nowMs);
      core.setTags({ round: String(round) }, nowMs, () => {});
    });
  }

  #injectFault(): void {
    if (this.#areKeysChanging) return;
    const { cluster } = this;
    const { simulation } = cluster;
    const victim = this.#random.pick(VICTIMS);
    if (!simulation.isRunning(victim)) return;
    const kind = this.#random.pick(["crash", "crash", "pause", "partition", "disk"] as const);
    this.#count(kind);
    switch (kind) {
      case "crash": {
        const snapshot = this.#random.pick(["kept", "lost", "torn"] as const);
        cluster.crash(victim, this.#random.pick(["process", "machine"]));
        this.#count(`lives of ${victim}`);
        simulation.after(90_000, () => cluster.restart(victim, { snapshot, via: "m0" }));
        return;
      }
      case "pause":
        simulation.pause(victim).forMs(20_000);
        return;
      case "partition":
        simulation.partition([[victim, "m1"]]).forMs(60_000);
        return;
      case "disk":
        return cluster.breakDisk(victim, this.#random.pick(["full", "unwritable"]), 5 * MINUTE_MS);
    }
  }

  /** Adds a member that leaves or crashes five minutes later and never returns. */
  #addTemporaryMember(): void {
    if (this.#areKeysChanging) return;
    const name = `visitor-${(this.#newcomerCount += 1)}`;
    const { cluster } = this;
    this.#count("visitors");
    cluster.add(name);
    cluster.join(name, "m0");
    cluster.simulation.after(5 * MINUTE_MS, () => {
      if (this.#newcomerCount % 2 === 0) cluster.crash(name, "machine");
      else cluster.leave(name);
      cluster.simulation.after(30_000, () => {
        cluster.forget(name);
        this.#rings.delete(name);
      });
    });
  }

  /** Rotates the key: installs a new key, makes it primary, then removes the old key. */
  #changeKeys(): void {
    const old = this.#key;
    const next = keyOf((this.#keyCount += 1));
    this.#areKeysChanging = true;
    const step = (
      what: "install" | "remove" | "use",
      key: Uint8Array,
      then: () => void,
      attempt: number = 0,
    ): void => {
      const settled = ({ error }: KeyOutcome): void => {
        // Retry on error, because a response may have been lost or a member may be restarting.
        if (error !== undefined && attempt < 20) {
          this.cluster.simulation.after(30_000, () => step(what, key, then, attempt + 1));
        } else then();
      };
      this.cluster.simulation.call("m0", (core, nowMs) => {
        if (core instanceof Serf) {
          core.keys[what](Buffer.from(key).toString("base64"), {}, nowMs, settled);
        }
      });
    };
    const begin = (): void =>
      step("install", next, () =>
        step("use", next, () =>
          step("remove", old, () => {
            this.#key = next;
            this.#areKeysChanging = false;
            this.#count("key changes");
          }),
        ),
      );
    // Wait for crashed members to restart before rotating.
    this.cluster.simulation.after(3 * MINUTE_MS, begin);
  }

  #ring(name: string): Keyring {
    const ring = this.#rings.get(name) ?? Keyring.create([this.#key], this.#key);
    this.#rings.set(name, ring);
    return ring;
  }

  #running(): readonly string[] {
    const { simulation } = this.cluster;
    return [...STABLE_MEMBERS, ...VICTIMS].filter((name) => simulation.isRunning(name));
  }

  #count(what: string): void {
    this.counts.set(what, this.counted(what) + 1);
  }
}

function keyOf(number: number): Uint8Array {
  const key = new Uint8Array(32).fill(1);
  new DataView(key.buffer).setUint32(0, number);
  return key;
}

let collect: (() => void) | undefined;

function heapBytes(): number {
  if (collect === undefined) {
    setFlagsFromString("--expose-gc");
    collect = runInNewContext("gc") as () => void;
  }
  collect();
  collect();
  const { arrayBuffers, heapUsed } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

/** The latest 512 Lamport times, and a margin for concurrent events and those of the last minute. */
const RETAINED_EVENTS = 512 + 8;
/** The limits of the collections that take more than half of this day to fill. */
const SLOW_TO_FILL: Readonly<Record<string, number>> = {
  "EventLog.events": RETAINED_EVENTS,
  "EventLog.#byKey": RETAINED_EVENTS,
  "SenderSession.#events": RETAINED_EVENTS,
  "SessionTimestamps.#events": RETAINED_EVENTS,
  "RepairPartners.#names": 64,
  "SessionTable.#retired": 8_192,
};

/**
 * Returns the collection fields that appear to leak: those whose peak size in the second half of
 * the day exceeds the peak in the first half by more than 25% plus eight elements. A collection
 * in `SLOW_TO_FILL` may instead grow to its limit.
 */
function grown(censuses: readonly Census[]): readonly string[] {
  const fields = new Set(censuses.flatMap((each) => [...each.keys()]));
  const most = (field: string, part: readonly Census[]): number =>
    Math.max(...part.map((each) => each.get(field) ?? 0));
  return [...fields].flatMap((field) => {
    const [before, after] = [censuses.slice(0, SAMPLES / 2), censuses.slice(SAMPLES / 2)].map(
      (part) => most(field, part),
    ) as [number, number];
    return after > (SLOW_TO_FILL[field] ?? before * 1.25 + 8)
      ? [`${field}: ${before}, then ${after}`]
      : [];
  });
}

describe("a simulated day of churn", () => {
  const day = new Day();

  beforeAll(() => day.live(), 1_800_000);

  it("exercises every kind of event and fault", () => {
    const least = {
      "rounds of talk": 700,
      "told: user": 2_500,
      "told: query": 2_500,
      "told: member-update": 2_000,
      "told: member-join": 400,
      "told: member-leave": 60,
      "told: member-failed": 200,
      "told: member-reap": 150,
      "key changes": HOURS,
      visitors: 60,
      refutations: 20,
      crash: 25,
      disk: 5,
      partition: 5,
      pause: 5,
    };
    const tooFew = Object.entries(least).filter(([what, count]) => day.counted(what) < count);

    expect(tooFew.map(([what, count]) => `${what}: ${day.counted(what)} < ${count}`)).toEqual([]);
  });

  it.each(STABLE_MEMBERS.map((name, index) => [name, index] as const))(
    "does not grow any collection of %s significantly after the first 12 hours",
    (_name, index) => {
      const censuses = day.censuses[index] ?? [];

      expect(censuses).toHaveLength(SAMPLES);
      expect(censuses[0]?.size).toBeGreaterThan(50);
      expect(grown(censuses)).toEqual([]);
    },
  );

  it("grows the heap by less than 10 % in the second half", () => {
    const { heapBytes: samples } = day;
    // Use midday as the baseline, because bounded tables such as the event buffer take hours to
    // fill.
    const atNoon = Math.max(...samples.slice(4, 7));
    const atNight = Math.min(...samples.slice(-3));

    expect((atNight - atNoon) / atNoon).toBeLessThan(0.1);
  });

  it("ends with a converged cluster and identical keyrings", () => {
    expect(day.cluster.views.allAgree).toBe(true);
    expect(new Set(day.rings()).size).toBe(1);
  });
});
