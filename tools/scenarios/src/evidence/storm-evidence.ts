/** Large clusters: what happens when all members react to the same news, beside plain gossip. */
import { shown, table } from "../../../bench/src/pages.ts";
import { measureStorms, STORM_MEMBERS, type Storms } from "../storms/all-storms.ts";

const DERIVED_SIZES = [5_000, 10_000] as const;

/** By what factor a figure is greater in a cluster of this size than in the simulated one. */
const GROWTH = {
  none: () => 1,
  "log n": (size: number) => Math.log(size) / Math.log(STORM_MEMBERS),
  n: (size: number) => size / STORM_MEMBERS,
  "n²": (size: number) => (size / STORM_MEMBERS) ** 2,
} as const;

type Row = readonly [label: string, read: (storms: Storms) => number, growth?: keyof typeof GROWTH];

const ROWS: readonly Row[] = [
  ["an event: ms until all have it", ({ event }) => event.lastMs, "log n"],
  ["a query: acks and answers that arrive", ({ query }) => query.acks + query.answers, "n"],
  ["… ms until the last", ({ query }) => query.lastMs, "n"],
  ["a new key: replies that arrive", ({ key }) => key.replies, "n"],
  ["… ms until the last", ({ key }) => key.lastMs, "n"],
  ["a new document: readers that have it after 2 s", ({ document }) => document.served],
  ["… ms until the last", ({ document }) => document.lastMs, "n"],
  ["8 members change a tag every 5 s: extra exchanges", ({ deploy }) => deploy.extraExchanges, "n"],
  ["20 members are cut off for 10 s: extra exchanges", ({ cut }) => cut.extraExchanges, "n"],
  ["… MB that all send in 40 s", ({ cut }) => cut.bytes / 1e6, "n²"],
  ["… failures that all members show together", ({ cut }) => cut.failuresShown],
  ["400 send an event at once: datagrams for one in 100 ms", ({ burst }) => burst.peak, "log n"],
  ["… ms until all have all", ({ burst }) => burst.lastMs, "log n"],
  ["a member joins: kB that it gossips in 15 s", ({ join }) => join.gossipBytes / 1e3, "log n"],
  [
    "at rest after 9,000 senders: kB a second for each member",
    ({ senders }) => senders.bytesPerSecond / 1e3,
    "none",
  ],
  ["datagrams that sockets drop, in all these situations", (all) => sum(all, "dropped")],
  ["… and that the collector's socket drops", (all) => sum(all, "droppedAtCollector")],
];

export async function stormEvidence(): Promise<string> {
  const setup = { memberCount: STORM_MEMBERS, seed: 1 };
  const ours = await measureStorms({ ...setup, gossip: "default" });
  return stormTable(ours, await measureStorms({ ...setup, gossip: "plain" }));
}

export function stormTable(ours: Storms, plain: Storms): string {
  const head = [`${shown(STORM_MEMBERS)} members`, "default", "plain gossip", "grows with"];
  const rows = ROWS.map(([label, read, growth]) => [
    label,
    shown(read(ours)),
    shown(read(plain)),
    growth ?? "",
    ...DERIVED_SIZES.map((size) => (growth ? rounded(read(ours) * GROWTH[growth](size)) : "")),
  ]);
  return table([[...head, ...DERIVED_SIZES.map((size) => `${shown(size)}, derived`)], ...rows]);
}

function rounded(value: number): string {
  return shown(Number(value.toPrecision(2)));
}

function sum(storms: Storms, count: "dropped" | "droppedAtCollector"): number {
  return Object.values(storms).reduce((total, load) => total + load[count], 0);
}
