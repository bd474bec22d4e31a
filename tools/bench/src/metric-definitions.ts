/**
 * Defines the benchmark metrics. The pages in `docs/internals/benchmarks` describe how each is
 * measured.
 */

/** A metric, shown as one row of a results table. */
export interface Figure {
  /** The results table that shows this metric. */
  readonly section:
    | "dissemination"
    | "handlers"
    | "leaves"
    | "detection"
    | "services"
    | "members"
    | "cost"
    | "start";
  readonly title: string;
  /** Replaces `title` in the README, which does not describe the method. */
  readonly headlineTitle?: string;
  /**
   * The unit shown in the table, or an empty string for a count. Times are stored in milliseconds
   * regardless of this unit.
   */
  readonly unit: "ms" | "s" | "MiB" | "kB" | "%" | "";
  readonly isMoreBetter?: true;
  /** The measurement's timeout. Values at or above it are reported as timeouts. */
  readonly limitMs?: number;
}

/** Timeout for an update to reach all members. */
export const PROPAGATION_TIMEOUT_MS = 10_000;
/** Timeout for convergence after a restart. */
export const RESTART_LIMIT_MS = 10_000;
/** Timeout for detecting a failure or a leave. */
export const GONE_LIMIT_MS = 60_000;

/** The minimum number of runs behind a detection time that is published in the docs. */
export const DETECTION_RUNS_MIN = 20;

/** The `coalesce_delay` of the subject `tuned`. */
export const TUNED_DELAY = "50ms";

const spread = { section: "dissemination", unit: "ms", limitMs: PROPAGATION_TIMEOUT_MS } as const;
const handlers = { ...spread, section: "handlers" } as const;
const detection = { section: "detection", unit: "s", limitMs: GONE_LIMIT_MS } as const;
const services = { section: "services", unit: "s", limitMs: GONE_LIMIT_MS } as const;
const restart = { section: "members", unit: "ms", limitMs: RESTART_LIMIT_MS } as const;
const cost = (title: string, unit: Figure["unit"]): Figure => ({ section: "cost", title, unit });

const FIGURES = {
  event: {
    ...spread,
    title: "Event latency, 16 members",
    headlineTitle: "Uncoalesced event between RPC clients, 16 members",
  },
  "event-of-100": { ...spread, title: "Event latency, 100 members" },
  "event-at-10": { ...spread, title: "Event latency at 10 events/s, 16 members" },
  "event-at-50": { ...spread, title: "Event latency at 50 events/s, 16 members" },
  query: { ...spread, title: "Query ack latency, 16 members" },
  tags: { ...spread, title: "Tag update latency, 16 members" },
  "delivered-at-300": {
    section: "dissemination",
    title: "Events delivered at 300 events/s, 4 members, default settings",
    unit: "%",
    isMoreBetter: true,
  },

  "handler-event": { ...handlers, title: "`serf event` to handlers, 16 members" },
  "handler-uncoalesced": {
    ...handlers,
    title: "`serf event -coalesce=false` to handlers, 16 members",
  },
  "handler-join": { ...handlers, title: "`serf agent -join` to handlers, 16 members" },

  "killed-of-6": { ...detection, title: "Crash detection, 6 members" },
  killed: { ...detection, title: "Crash detection, 16 members" },
  frozen: { ...detection, title: "Hang detection, 16 members" },

  "service-killed": { ...services, title: "Crashed service removed from DNS" },
  "service-killed-tcp": {
    ...services,
    title: "Crashed service removed from DNS (TCP check, `fall` 1)",
  },
  "service-500": { ...services, title: "Service returning HTTP 500 removed from DNS" },
  "service-hangs": { ...services, title: "Hung service removed from DNS" },
  "service-hangs-strict": {
    ...services,
    title: "Hung service removed from DNS (`fall` 1, `timeout` 1 s)",
  },
  "machine-killed": { ...services, title: "Dead machine removed from DNS" },
  "machine-killed-traefik": { ...services, title: "Dead machine removed from Traefik" },

  "first-join": {
    section: "members",
    unit: "ms",
    title: "Convergence after 16 newly installed members join",
  },
  join: { section: "members", unit: "ms", title: "Convergence after 16 members join" },
  leave: {
    section: "leaves",
    unit: "ms",
    title: "Graceful leave propagation",
    limitMs: GONE_LIMIT_MS,
  },
  restart: { ...restart, title: "Convergence after 16 members restart" },
  "restart-last": {
    ...restart,
    title: "Convergence after the last of 16 restarting members has started",
  },
  "restart-alone": {
    ...restart,
    title: "Convergence after 16 members restart without a join address",
  },

  "cpu-at-rest": cost("CPU time per member per minute, idle", "ms"),
  "cpu-at-10": cost("CPU time per member per minute at 10 events/s", "ms"),
  "memory-at-10": cost("RSS per member at 10 events/s", "MiB"),
  "private-memory-at-10": cost("Private memory per member at 10 events/s", "MiB"),
  "datagrams-at-rest": cost("Datagrams per member per minute, idle", ""),
  "datagrams-at-1": cost("Datagrams per member per minute at 1 event/s", ""),
  "datagrams-at-10": cost("Datagrams per member per minute at 10 events/s", ""),
  "bytes-at-10": cost("Traffic per member per minute at 10 events/s, repetitive payloads", "kB"),
  "random-bytes-at-10": cost("Traffic per member per minute at 10 events/s, random payloads", "kB"),
  calls: { ...cost("RPC throughput (`members` calls/s)", ""), isMoreBetter: true },

  start: { section: "start", unit: "ms", title: "Agent startup time" },
  "first-start": { section: "start", unit: "ms", title: "First agent startup after installation" },
  command: { section: "start", unit: "ms", title: "Run time of `serf members`" },
  memory: { section: "start", unit: "MiB", title: "RSS of an idle agent" },
  "private-memory": { section: "start", unit: "MiB", title: "Private memory of an idle agent" },
} as const satisfies Readonly<Record<string, Figure>>;

export type FigureName = keyof typeof FIGURES;

/** All metrics, in display order. */
export const figures: Readonly<Record<FigureName, Figure>> = FIGURES;
export const figureNames = Object.keys(FIGURES) as readonly FigureName[];

export function sectionRows(section: Figure["section"]): readonly FigureName[] {
  return figureNames.filter((name) => figures[name].section === section);
}

/** The rows of the README's performance tables. */
export const headline: readonly FigureName[] = [
  "event",
  "killed",
  "cpu-at-10",
  "memory-at-10",
  "start",
  "machine-killed",
  "service-killed",
];
