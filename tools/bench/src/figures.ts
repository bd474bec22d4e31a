/** The rows of the benchmark. `docs/bench/cluster.md` describes how each is measured. */

/** One row. */
export interface Figure {
  /** The table of the page that has it. */
  readonly section: "news" | "members" | "cost" | "start";
  readonly title: string;
  /** Empty for a count. */
  readonly unit: "ms" | "MiB" | "kB" | "";
  readonly isMoreBetter?: true;
  /** A value of this size means that the measurement stopped waiting. */
  readonly limitMs?: number;
}

/** How long news may take to reach all members. */
export const NEWS_LIMIT_MS = 10_000;
/** How long members may take to agree after a restart. */
export const RESTART_LIMIT_MS = 10_000;
/** How long members may take to notice that another one is gone. */
export const GONE_LIMIT_MS = 60_000;

const news = { section: "news", unit: "ms", limitMs: NEWS_LIMIT_MS } as const;
const gone = { section: "members", unit: "ms", limitMs: GONE_LIMIT_MS } as const;
const restart = { section: "members", unit: "ms", limitMs: RESTART_LIMIT_MS } as const;
const cost = (title: string, unit: Figure["unit"]): Figure => ({ section: "cost", title, unit });

const FIGURES = {
  event: { ...news, title: "an event reaches 16 members" },
  "event-of-100": { ...news, title: "an event reaches 100 members" },
  "event-at-10": { ...news, title: "an event reaches 16 members, at 10 events a second" },
  "event-at-50": { ...news, title: "an event reaches 16 members, at 50 events a second" },
  query: { ...news, title: "a query has the acks of 16 members" },
  tags: { ...news, title: "a new tag reaches 16 members" },
  "through-crash": {
    section: "news",
    title: "events per second delivered to every healthy member while one crashes",
    unit: "",
    isMoreBetter: true,
  },

  join: { section: "members", unit: "ms", title: "16 members join and agree" },
  killed: { ...gone, title: "all know that an agent was killed" },
  frozen: { ...gone, title: "all know that an agent hangs" },
  leave: { ...gone, title: "all know that a member has left" },
  restart: { ...restart, title: "16 members restart and agree" },
  "restart-alone": {
    ...restart,
    title: "16 members restart and agree, without an address to join",
  },

  "cpu-at-rest": cost("processor time per member and minute, at rest", "ms"),
  "cpu-at-10": cost("processor time per member and minute, at 10 events a second", "ms"),
  "memory-at-10": cost("memory per member, at 10 events a second", "MiB"),
  "datagrams-at-rest": cost("datagrams per member and minute, at rest", ""),
  "datagrams-at-1": cost("datagrams per member and minute, at 1 event a second", ""),
  "datagrams-at-10": cost("datagrams per member and minute, at 10 events a second", ""),
  "bytes-at-10": cost("traffic per member and minute, at 10 events a second", "kB"),
  calls: { ...cost("`members` calls per second over RPC", ""), isMoreBetter: true },

  start: { section: "start", unit: "ms", title: "start of an agent" },
  command: { section: "start", unit: "ms", title: "one run of `serf members`" },
  memory: { section: "start", unit: "MiB", title: "memory of an idle agent" },
} as const satisfies Readonly<Record<string, Figure>>;

export type FigureName = keyof typeof FIGURES;

/** All rows, in the order of the page. */
export const figures: Readonly<Record<FigureName, Figure>> = FIGURES;
export const figureNames = Object.keys(FIGURES) as readonly FigureName[];

/** The rows that the README and the comparison repeat. */
export const headline: readonly FigureName[] = [
  "event",
  "through-crash",
  "killed",
  "cpu-at-rest",
  "cpu-at-10",
  "memory",
  "start",
];
