/** Collects convergence, traffic and failure detection metrics during a scenario. */
import { Serf } from "@x/serf";
import { SeededRandom } from "@x/simulator";
import { estimatedRttSeconds } from "@x/vivaldi";
import { describeEvent, type Cluster, type CoreEvent, type CoreReport } from "./cluster.ts";

/** The cluster at one moment. */
export interface Sample {
  readonly atMs: number;
  readonly upCount: number;
  readonly agreeingCount: number;
  /** The mean send rate per member since the previous sample. */
  readonly datagramsPerSecond: number;
  readonly bytesPerSecond: number;
  readonly falseDeaths: number;
  /** The median relative error of estimated round trips; only with Serf. */
  readonly rttError: number | undefined;
}

/** Tracks the propagation of one update through the cluster. */
export interface Spread {
  readonly kind: "crash" | "event" | "tags" | "join";
  readonly about: string;
  readonly atMs: number;
  /** The number of expected recipients, excluding members that stopped before receiving it. */
  audience: number;
  readonly heardBy: Set<string>;
  /** The propagation delay to each recipient, in ascending order. */
  readonly delaysMs: number[];
}

/** One event of the watched member, for the report. */
export interface StoryLine {
  readonly atMs: number;
  readonly by: string;
  readonly text: string;
}

const MAX_LOG_LINES = 2_000;
const RTT_PAIRS = 400;

export interface MeasurementOptions {
  readonly watch: string;
  /** Returns the true mean RTT between two member indexes, for scoring the Vivaldi estimates. */
  readonly rttMs: (source: number, target: number) => number;
}

/**
 * Collects results. Pass all events to `observe` and all reports to `report`, and call `sample`
 * from time to time.
 */
export class Measurements {
  readonly samples: Sample[] = [];
  readonly spreads: Spread[] = [];
  readonly story: StoryLine[] = [];
  /** The members affected by each recent fault. Their deaths do not count as false positives. */
  readonly troubles = new Set<readonly string[]>();
  falseDeaths = 0;
  /** How many times a running member with a fault was declared dead. */
  troubledDeaths = 0;
  suspicions = 0;
  refutations = 0;
  queryAnswers: { readonly asked: number; answers: number }[] = [];
  readonly #options: MeasurementOptions;
  /** The updates being tracked, keyed by kind and subject. */
  readonly #current = new Map<string, Spread>();
  #cluster: Cluster | undefined;
  #last: { atMs: number; datagrams: number; bytes: number } = { atMs: 0, datagrams: 0, bytes: 0 };

  constructor(options: MeasurementOptions) {
    this.#options = options;
  }

  attach(cluster: Cluster): void {
    this.#cluster = cluster;
  }

  crashed(member: string, atMs: number): void {
    this.gone(member);
    this.sent("crash", member, atMs);
    this.#log(atMs, "", `${member} crashes`);
  }

  /** Removes a stopped member from the expected recipients of updates it has not received. */
  gone(member: string): void {
    for (const spread of this.spreads) {
      if (spread.about !== member && !spread.heardBy.has(member)) spread.audience -= 1;
    }
  }

  /** Stops tracking a crash when the member restarts, so late detections are not counted. */
  returned(member: string): void {
    this.#current.delete(`crash ${member}`);
  }

  /** Starts tracking an update. `about` is the name of the member or user event. */
  sent(kind: Spread["kind"], about: string, atMs: number): void {
    // A member does not count as a recipient of its own tag change.
    const audience = this.#attached().views.upCount - (kind === "tags" ? 1 : 0);
    const spread: Spread = { kind, about, atMs, audience, delaysMs: [], heardBy: new Set() };
    this.spreads.push(spread);
    this.#current.set(`${kind} ${about}`, spread);
  }

  readonly observe = (name: string, event: CoreEvent, nowMs: number): void => {
    this.#watch(name, event, nowMs);
    switch (event.kind) {
      case "member-left":
        if (event.member.state === "dead") this.#died(name, event.member.name, nowMs);
        return;
      case "member-failed":
        for (const member of event.members) this.#died(name, member.name, nowMs);
        return;
      case "member-updated":
        return void this.#recordReceipt("tags", event.member.name, name, nowMs);
      case "member-update":
        for (const member of event.members) this.#recordReceipt("tags", member.name, name, nowMs);
        return;
      case "user":
        return void this.#recordReceipt("event", event.name, name, nowMs);
    }
  };

  readonly report = (name: string, report: CoreReport, nowMs: number): void => {
    // Count suspicions here, because Serf has no events for them.
    if (report.kind === "probe-failed") this.suspicions += 1;
    if (report.kind === "refuting") this.refutations += 1;
    if (name !== this.#options.watch || !LOGGED_REPORTS.has(report.kind)) return;
    const about = "name" in report ? ` ${report.name}` : "";
    const change = report.kind === "health-changed" ? ` ${report.previous} → ${report.score}` : "";
    this.#log(nowMs, name, `${report.kind}${about}${change}`);
  };

  sample(): Sample {
    const cluster = this.#attached();
    const total = cluster.simulation.traffic();
    const { nowMs, views } = cluster;
    const memberSeconds = Math.max(1e-9, ((nowMs - this.#last.atMs) / 1_000) * views.upCount);
    const datagrams = total.datagramsSent;
    const bytes = total.datagramBytesSent + total.streamBytesSent;
    const sample: Sample = {
      atMs: nowMs,
      upCount: views.upCount,
      agreeingCount: views.agreeingCount,
      datagramsPerSecond: (datagrams - this.#last.datagrams) / memberSeconds,
      bytesPerSecond: (bytes - this.#last.bytes) / memberSeconds,
      falseDeaths: this.falseDeaths,
      rttError: this.#rttError(),
    };
    this.#last = { atMs: nowMs, datagrams, bytes };
    this.samples.push(sample);
    return sample;
  }

  /** Returns the Vivaldi coordinates of all running members. */
  coordinates(): readonly { name: string; vector: readonly number[]; height: number }[] {
    const cluster = this.#attached();
    return cluster.simulation.names.flatMap((name) => {
      const core = cluster.core(name);
      const coordinate = core instanceof Serf ? core.coordinate() : undefined;
      if (coordinate === undefined || !cluster.views.isUp(name)) return [];
      return [{ name, vector: coordinate.vector, height: coordinate.height }];
    });
  }

  #died(observer: string, subject: string, nowMs: number): void {
    if (this.#recordReceipt("crash", subject, observer, nowMs)) return;
    if (!this.#attached().views.isUp(subject)) return;
    if ([...this.troubles].some((names) => names.includes(subject))) this.troubledDeaths += 1;
    else this.falseDeaths += 1;
  }

  /** Records a member's first receipt of an update. Returns whether the update is tracked. */
  #recordReceipt(kind: Spread["kind"], about: string, by: string, nowMs: number): boolean {
    const spread = this.#current.get(`${kind} ${about}`);
    if (spread === undefined) return false;
    if (spread.heardBy.has(by) || (kind === "tags" && about === by)) return true;
    spread.heardBy.add(by);
    spread.delaysMs.push(nowMs - spread.atMs);
    return true;
  }

  #watch(name: string, event: CoreEvent, nowMs: number): void {
    const { watch } = this.#options;
    const isAbout =
      ("member" in event && event.member.name === watch) ||
      ("members" in event && event.members.some((member) => member.name === watch));
    if (name === watch || isAbout) this.#log(nowMs, name, describeEvent(event));
  }

  #log(atMs: number, by: string, text: string): void {
    if (this.story.length < MAX_LOG_LINES) this.story.push({ atMs, by, text });
  }

  /**
   * Returns the median relative RTT error over random pairs of members. A fixed seed picks the same
   * pairs every time, which keeps the samples comparable.
   */
  #rttError(): number | undefined {
    const cluster = this.#attached();
    const { names } = cluster.simulation;
    const [first = ""] = names;
    if (names.length < 2 || !(cluster.core(first) instanceof Serf)) return undefined;
    const random = new SeededRandom(7);
    const errors: number[] = [];
    for (let pair = 0; pair < RTT_PAIRS; pair += 1) {
      const source = Math.floor(random.between(0, names.length));
      const target = Math.floor(random.between(0, names.length));
      const truthMs = this.#options.rttMs(source, target);
      if (source === target || truthMs <= 0) continue;
      const here = coordinateOf(cluster, names[source] ?? "");
      const there = coordinateOf(cluster, names[target] ?? "");
      if (here === undefined || there === undefined) continue;
      errors.push(Math.abs(estimatedRttSeconds(here, there) * 1_000 - truthMs) / truthMs);
    }
    return errors.length === 0 ? undefined : quantile(errors, 0.5);
  }

  #attached(): Cluster {
    if (this.#cluster === undefined) throw new TypeError("attach a cluster first");
    return this.#cluster;
  }
}

/** The kinds of report to log for the watched member. */
const LOGGED_REPORTS: ReadonlySet<string> = new Set([
  "probe-failed",
  "udp-unreachable",
  "suspicion-timed-out",
  "refuting",
  "health-changed",
  "nacks-missing",
  "push-pull-failed",
]);

function coordinateOf(cluster: Cluster, name: string): ReturnType<Serf["coordinate"]> {
  const core = cluster.core(name);
  return core instanceof Serf && cluster.views.isUp(name) ? core.coordinate() : undefined;
}

/** Returns the quantile at `share` (0 to 1), or `NaN` for an empty array. */
export function quantile(values: readonly number[], share: number): number {
  const sorted = values.toSorted((first, second) => first - second);
  return sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))] ?? NaN;
}
