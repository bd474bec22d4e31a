/**
 * Collects the results of a run while it runs.
 */
import { Serf } from "@x/serf";
import { SeededRandom } from "@x/simulator";
import { estimatedRttSeconds } from "@x/vivaldi";
import { describeEvent, type Cluster, type CoreEvent, type CoreReport } from "./cluster.ts";

/** The cluster at one moment. */
export interface Sample {
  readonly atMs: number;
  readonly upCount: number;
  readonly agreeingCount: number;
  /** Per member and second since the last sample. */
  readonly datagramsPerSecond: number;
  readonly bytesPerSecond: number;
  readonly falseDeaths: number;
  /** The median relative error of estimated round trips; only with Serf. */
  readonly rttError: number | undefined;
}

/** How one piece of news spread. */
export interface Spread {
  readonly kind: "crash" | "event" | "tags" | "join";
  readonly about: string;
  readonly atMs: number;
  /** How many members should receive it. Members that crash before that are not counted. */
  audience: number;
  readonly heardBy: Set<string>;
  /** After how many ms each member received it, in increasing order. */
  readonly delaysMs: number[];
}

/** One event of the watched member, for the report. */
export interface StoryLine {
  readonly atMs: number;
  readonly by: string;
  readonly text: string;
}

const STORY_LIMIT = 2_000;
const RTT_PAIRS = 400;

export interface MeasurementOptions {
  readonly watch: string;
  /** The real mean round trip between two members, by their index; to calculate the error of estimates. */
  readonly rttMs: (source: number, target: number) => number;
}

/**
 * Collects results. Pass all events to `observe` and all reports to `report`, and call `sample` from time
 * to time.
 */
export class Measurements {
  readonly samples: Sample[] = [];
  readonly spreads: Spread[] = [];
  readonly story: StoryLine[] = [];
  /** Members that have a fault now. If they are declared dead, that is not counted as a mistake. */
  readonly troubles = new Set<readonly string[]>();
  falseDeaths = 0;
  /** How many times a running member with a fault was declared dead. */
  troubledDeaths = 0;
  suspicions = 0;
  refutations = 0;
  queryAnswers: { readonly asked: number; answers: number }[] = [];
  readonly #options: MeasurementOptions;
  /** The news that is still spreading, by its kind and what it is about. */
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
    this.#tell(atMs, "", `${member} crashes`);
  }

  /** A member has ended. News need not reach it any more. */
  gone(member: string): void {
    for (const spread of this.spreads) {
      if (spread.about !== member && !spread.heardBy.has(member)) spread.audience -= 1;
    }
  }

  /** A member is back. From now on, claims of its death are late and not counted. */
  returned(member: string): void {
    this.#current.delete(`crash ${member}`);
  }

  /** There is news: the crash or the tags of a member, or an event with this name. */
  sent(kind: Spread["kind"], about: string, atMs: number): void {
    // A member need not hear of its own tags.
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
        return void this.#heard("tags", event.member.name, name, nowMs);
      case "member-update":
        for (const member of event.members) this.#heard("tags", member.name, name, nowMs);
        return;
      case "user":
        return void this.#heard("event", event.name, name, nowMs);
    }
  };

  readonly report = (name: string, report: CoreReport, nowMs: number): void => {
    // Count suspicions here, because Serf has no events for them.
    if (report.kind === "probe-failed") this.suspicions += 1;
    if (report.kind === "refuting") this.refutations += 1;
    if (name !== this.#options.watch || !STORY_REPORTS.has(report.kind)) return;
    const about = "name" in report ? ` ${report.name}` : "";
    const change = report.kind === "health-changed" ? ` ${report.previous} → ${report.score}` : "";
    this.#tell(nowMs, name, `${report.kind}${about}${change}`);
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

  /** The coordinates of all members, in the two directions in which they differ most. */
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
    if (this.#heard("crash", subject, observer, nowMs)) return;
    if (!this.#attached().views.isUp(subject)) return;
    if ([...this.troubles].some((names) => names.includes(subject))) this.troubledDeaths += 1;
    else this.falseDeaths += 1;
  }

  /** Notes that a member has received news. Only the first time counts. @returns whether it is news. */
  #heard(kind: Spread["kind"], about: string, by: string, nowMs: number): boolean {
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
    if (name === watch || isAbout) this.#tell(nowMs, name, describeEvent(event));
  }

  #tell(atMs: number, by: string, text: string): void {
    if (this.story.length < STORY_LIMIT) this.story.push({ atMs, by, text });
  }

  /**
   * The median error of random pairs. They are the same pairs at every sample, so that the results can be
   * compared.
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

/** The kinds of reports of the watched member that the result lists. */
const STORY_REPORTS: ReadonlySet<string> = new Set([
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

/** The value below which this share of all values is; `NaN` if there are no values. */
export function quantile(values: readonly number[], share: number): number {
  const sorted = values.toSorted((first, second) => first - second);
  return sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))] ?? NaN;
}
