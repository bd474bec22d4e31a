/** Collects convergence, traffic and failure detection metrics during a scenario. */
import { Serf } from "@x/serf";
import { SeededRandom } from "@x/simulator";
import { estimatedRttSeconds } from "@x/vivaldi";
import { describeEvent, type Cluster, type CoreEvent, type CoreReport } from "./cluster.ts";

/** The cluster's metrics at one point in virtual time. */
interface Sample {
  readonly atMs: number;
  readonly upCount: number;
  readonly agreeingCount: number;
  /** The mean number of datagrams that a member sent per second since the previous sample. */
  readonly datagramsPerSecond: number;
  readonly bytesPerSecond: number;
  readonly falseDeaths: number;
  /**
   * The median relative error of the RTTs that network coordinates predict. It is `undefined` in a
   * SWIM-only cluster, which has no coordinates.
   */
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

/**
 * A line in the HTML report's log of the watched member, which is the member named by the
 * scenario's `watch` setting.
 */
interface WatchLogLine {
  readonly atMs: number;
  readonly by: string;
  readonly text: string;
}

const MAX_LOG_LINES = 2_000;
const RTT_PAIRS = 400;

interface MeasurementOptions {
  readonly watch: string;
  /**
   * Returns the actual mean RTT between two members, given their indexes. The estimates from
   * network coordinates are compared with this value.
   */
  readonly rttMs: (source: number, target: number) => number;
}

/**
 * Collects the metrics of one scenario run. Pass every member event to `observe` and every report
 * to `report`, and call `sample` periodically.
 */
export class Measurements {
  readonly samples: Sample[] = [];
  readonly spreads: Spread[] = [];
  readonly story: WatchLogLine[] = [];
  /**
   * For each active or recently ended fault, the names of the members that it affects. Declaring
   * one of these members dead does not count as a false positive.
   */
  readonly troubles = new Set<readonly string[]>();
  falseDeaths = 0;
  /**
   * How many times a running member was declared dead while it was affected by an injected fault.
   */
  faultAffectedDeaths = 0;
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

  /**
   * Stops tracking a member's crash because the member has restarted. If a peer declares the member
   * dead after this call, that does not count as detecting the crash.
   */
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
    // Count suspicions from reports, because Serf emits no event when a member is suspected.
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
    if ([...this.troubles].some((names) => names.includes(subject))) this.faultAffectedDeaths += 1;
    else this.falseDeaths += 1;
  }

  /**
   * Records the time at which member `by` first received an update. Returns `false` if that update
   * is not being tracked.
   */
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
   * Returns the median relative error of the RTTs that network coordinates predict, over random
   * pairs of members. A fixed seed picks the same pairs every time, which keeps the samples
   * comparable.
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
      const actualMs = this.#options.rttMs(source, target);
      if (source === target || actualMs <= 0) continue;
      const here = coordinateOf(cluster, names[source] ?? "");
      const there = coordinateOf(cluster, names[target] ?? "");
      if (here === undefined || there === undefined) continue;
      errors.push(Math.abs(estimatedRttSeconds(here, there) * 1_000 - actualMs) / actualMs);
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
