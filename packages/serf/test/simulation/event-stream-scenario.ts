/** A scenario in which members send a stream of user events while a fault is injected. */
import { SeededRandom } from "@x/simulator";
import { Cluster, type ClusterSetup } from "../support/cluster.ts";
import { StreamDeliveryChecker } from "./checkers/stream-delivery.ts";

/** A converged cluster whose deliveries are tracked by a `StreamDeliveryChecker`. */
export class StreamingCluster extends Cluster {
  readonly promise: StreamDeliveryChecker;

  constructor(setup: ClusterSetup, checker: StreamDeliveryChecker = new StreamDeliveryChecker()) {
    super({
      network: { latency: { kind: "uniform", minMs: 0.3, maxMs: 1.5 } },
      ...setup,
      onEvent: (name, event) => checker.hear(name, event),
    });
    this.promise = checker;
    this.form().simulation.runFor(3_000);
  }

  /** Sends one event and returns its name. Does nothing if the sender has stopped. */
  send(sender: string, payloadBytes: number = 100): string | undefined {
    if (!this.simulation.isRunning(sender)) return undefined;
    const name = this.promise.nextName(sender);
    this.call(sender, (core, nowMs) =>
      core.userEvent(name, new Uint8Array(payloadBytes).fill(0x61), { coalesce: false }, nowMs),
    );
    return name;
  }

  /**
   * Sends `perSecond` events per second for `forMs`.
   *
   * @param nextSender - returns the member that sends the next event.
   */
  stream(nextSender: () => string, perSecond: number, forMs: number, payloadBytes?: number): void {
    for (let count = 0; count < (perSecond * forMs) / 1_000; count += 1) {
      this.send(nextSender(), payloadBytes);
      this.simulation.runFor(1_000 / perSecond);
    }
  }

  /**
   * Runs until the members have all of each other's events, or for at most `withinMs`. Returns the
   * deliveries that are still missing.
   */
  settle(members: readonly string[], withinMs: number): readonly string[] {
    for (let waitedMs = 0; waitedMs < withinMs; waitedMs += 250) {
      if (this.promise.missing(members).length === 0) break;
      this.simulation.runFor(250);
    }
    return this.promise.missing(members);
  }

  /** Every `events-lost` report, formatted as `member cause count`. */
  get losses(): readonly string[] {
    return this.reports.flatMap(({ name, report }) =>
      report.kind === "events-lost" ? [`${name} ${report.cause} ${report.count}`] : [],
    );
  }
}

interface FaultContext {
  readonly cluster: StreamingCluster;
  /** A member that sends no events. */
  readonly victim: string;
  /**
   * The member presumed to batch and broadcast everyone's events, because it has sent the most
   * datagrams since the stream began.
   */
  readonly collector: string;
}

/**
 * The faults that can be injected during the event stream. Each function returns the name of the
 * member that it stops permanently, if any.
 */
const FAULTS = {
  nothing: () => undefined,
  "a process crashes": ({ cluster, victim }) => crash(cluster, victim, "process"),
  "a machine crashes": ({ cluster, victim }) => crash(cluster, victim, "machine"),
  "the collector crashes": ({ cluster, collector }) => crash(cluster, collector, "machine"),
  "a member pauses": ({ cluster, victim }) => void cluster.simulation.pause(victim).forMs(2_000),
  "a member is cut off": ({ cluster, victim }) =>
    void cluster.simulation.isolate(victim).forMs(15_000),
  "a member leaves": ({ cluster, victim }) => {
    const stop = (): void => cluster.simulation.after(0, () => cluster.simulation.crash(victim));
    cluster.call(victim, (core, nowMs) => core.leave(nowMs, stop));
    return victim;
  },
  "a member joins": ({ cluster, victim }) => {
    cluster.add("newcomer");
    cluster.join("newcomer", victim);
    return undefined;
  },
  "5 % loss": ({ cluster }) => lose(cluster),
  "5 % loss, and the collector crashes": ({ cluster, collector }) => {
    lose(cluster);
    return crash(cluster, collector, "process");
  },
} satisfies Record<string, (context: FaultContext) => string | undefined>;

/** The names of the faults that can be injected. */
export const faults = Object.keys(FAULTS) as (keyof typeof FAULTS)[];

function crash(cluster: Cluster, name: string, scope: "process" | "machine"): string {
  cluster.simulation.crash(name, scope);
  return name;
}

function lose({ names, simulation }: Cluster): undefined {
  simulation.impair({ from: names, to: names, lossRatio: 0.05 });
  return undefined;
}

/** The parameters of one scenario run. */
interface StreamCase {
  readonly seed: number;
  readonly memberCount: number;
  readonly senderCount: number;
  readonly perSecond: number;
  readonly fault: (typeof faults)[number];
}

/**
 * Derives the parameters from a seed. Any 60 consecutive seeds cover every combination of fault,
 * cluster size, and single or multiple senders.
 */
export function caseOf(seed: number): StreamCase {
  const random = new SeededRandom(seed);
  const memberCount = [4, 16, 100][seed % 3] ?? 0;
  const severalCount = random.pick([2, 3, memberCount - 1]);
  return {
    seed,
    memberCount,
    senderCount: Math.floor(seed / 30) % 2 === 0 ? 1 : severalCount,
    perSecond: random.pick([5, 20, 200, 1_000, 1_000]),
    fault: faults[seed % faults.length] ?? "nothing",
  };
}

/**
 * Streams events for four seconds, injects the fault after the first second, and checks the
 * deliveries.
 *
 * @throws {Error} if a delivery guarantee is violated.
 */
export function streamThroughFault(streamCase: StreamCase): void {
  const { fault, memberCount, perSecond, seed, senderCount } = streamCase;
  const random = new SeededRandom(seed);
  const cluster = new StreamingCluster({ seed, memberCount });
  const { promise, simulation } = cluster;
  const names = [...cluster.names];
  const victim = random.pick(names);
  const senders = names.filter((name) => name !== victim).slice(0, senderCount);
  const sentCount = (name: string): number => simulation.traffic(name).datagramsSent;
  const before = new Map(names.map((name) => [name, sentCount(name)]));
  const busyness = (name: string): number => sentCount(name) - (before.get(name) ?? 0);

  cluster.stream(() => random.pick(senders), perSecond, 1_000);
  const [collector = ""] = names.toSorted((a, b) => busyness(b) - busyness(a));
  const gone = FAULTS[fault]({ cluster, victim, collector });
  cluster.stream(() => random.pick(senders), perSecond, 3_000);

  const healthy = names.filter((name) => name !== gone);
  const missing = cluster.settle(healthy, 30_000);
  // Let in-flight copies arrive, to check that they are not delivered again.
  simulation.runFor(2_000);
  const reordered = fault === "nothing" ? promise.outOfOrder(healthy) : [];
  const problems = [
    ...missing,
    ...promise.repeated(cluster.names),
    ...reordered,
    ...cluster.losses,
  ];
  if (problems.length > 0)
    throw new Error(`${JSON.stringify(streamCase)}: ${problems.slice(0, 9).join("; ")}`);
}
