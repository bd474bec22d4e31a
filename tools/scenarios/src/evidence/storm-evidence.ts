/** Compares our defaults with standard gossip in thundering-herd scenarios on large clusters. */
import { formatNumber, table } from "../../../bench/src/update-docs.ts";
import { measureStorms, STORM_MEMBERS, type Storms } from "../storms/all-storms.ts";

const EXTRAPOLATED_SIZES = [5_000, 10_000] as const;

/** Scaling factors that extrapolate a result from the simulated cluster size to `size`. */
const GROWTH = {
  none: () => 1,
  "log n": (size: number) => Math.log(size) / Math.log(STORM_MEMBERS),
  n: (size: number) => size / STORM_MEMBERS,
  "n²": (size: number) => (size / STORM_MEMBERS) ** 2,
} as const;

type Row = readonly [label: string, read: (storms: Storms) => number, growth?: keyof typeof GROWTH];

const ROWS: readonly Row[] = [
  ["event: time to reach all members (ms)", ({ event }) => event.lastMs, "log n"],
  ["query: acks and responses received", ({ query }) => query.acks + query.answers, "n"],
  ["… time until the last response (ms)", ({ query }) => query.lastMs, "n"],
  ["key installation: responses received", ({ key }) => key.replies, "n"],
  ["… time until the last response (ms)", ({ key }) => key.lastMs, "n"],
  ["new service document: consumers that fetch it within 2 s", ({ document }) => document.served],
  ["… time until the last response (ms)", ({ document }) => document.lastMs, "n"],
  [
    "8 members change a tag every 5 s: extra push/pulls",
    ({ deploy }) => deploy.extraExchanges,
    "n",
  ],
  ["20 members are partitioned for 10 s: extra push/pulls", ({ cut }) => cut.extraExchanges, "n"],
  ["… total traffic in 40 s (MB)", ({ cut }) => cut.bytes / 1e6, "n²"],
  ["… false positives across all members", ({ cut }) => cut.failuresShown],
  [
    "400 simultaneous events: peak datagrams received per 100 ms by the median member",
    ({ burst }) => burst.peak,
    "log n",
  ],
  ["… delivery latency, p99 (ms)", ({ burst }) => burst.p99Ms, "log n"],
  [
    "join: gossip sent by the new member in 15 s (kB)",
    ({ join }) => join.gossipBytes / 1e3,
    "log n",
  ],
  [
    "idle traffic per member after events from 9,000 senders (kB/s)",
    ({ senders }) => senders.bytesPerSecond / 1e3,
    "none",
  ],
  ["datagrams dropped by full socket buffers, across all scenarios", (all) => sum(all, "dropped")],
  [
    "… datagrams dropped at the member that batches events",
    (all) => sum(all, "droppedAtCollector"),
  ],
];

export async function stormEvidence(): Promise<string> {
  const setup = { memberCount: STORM_MEMBERS, seed: 1 };
  const ours = await measureStorms({ ...setup, gossip: "default" });
  return stormTable(ours, await measureStorms({ ...setup, gossip: "plain" }));
}

function stormTable(ours: Storms, standard: Storms): string {
  const head = [
    `${formatNumber(STORM_MEMBERS)} members`,
    "default",
    "standard gossip",
    "grows with",
  ];
  const rows = ROWS.map(([label, read, growth]) => [
    label,
    formatNumber(read(ours)),
    formatNumber(read(standard)),
    growth ?? "",
    ...EXTRAPOLATED_SIZES.map((size) => (growth ? rounded(read(ours) * GROWTH[growth](size)) : "")),
  ]);
  return table([
    [...head, ...EXTRAPOLATED_SIZES.map((size) => `${formatNumber(size)}, extrapolated`)],
    ...rows,
  ]);
}

function rounded(value: number): string {
  return formatNumber(Number(value.toPrecision(2)));
}

function sum(storms: Storms, count: "dropped" | "droppedAtCollector"): number {
  return Object.values(storms).reduce((total, load) => total + load[count], 0);
}
