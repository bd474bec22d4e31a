/** Compares our defaults with standard gossip in thundering-herd scenarios on large clusters. */
import { formatNumber, table } from "@x/bench/update-docs";
import { measureStorms, STORM_MEMBERS, type Storms } from "../storms/all-storms.ts";

/** The largest cluster size that we recommend. It is measured only with the defaults. */
const RECOMMENDED_MEMBERS = 5_000;

type Row = readonly [label: string, read: (storms: Storms) => number];

const ROWS: readonly Row[] = [
  ["event: time to reach all members (ms)", ({ event }) => event.lastMs],
  ["query: acks and responses received", ({ query }) => query.acks + query.answers],
  ["… time until the last response (ms)", ({ query }) => query.lastMs],
  ["key installation: responses received", ({ key }) => key.replies],
  ["… time until the last response (ms)", ({ key }) => key.lastMs],
  ["new service document: consumers that fetch it within 2 s", ({ document }) => document.served],
  ["… time until the last response (ms)", ({ document }) => document.lastMs],
  ["8 members change a tag every 5 s: extra push/pulls", ({ deploy }) => deploy.extraExchanges],
  ["20 members are partitioned for 10 s: extra push/pulls", ({ cut }) => cut.extraExchanges],
  ["… total traffic in 40 s (MB)", ({ cut }) => cut.bytes / 1e6],
  ["… false positives across all members", ({ cut }) => cut.failuresShown],
  [
    "400 simultaneous events: peak datagrams received per 100 ms by the median member",
    ({ burst }) => burst.peak,
  ],
  ["… delivery latency, p99 (ms)", ({ burst }) => burst.p99Ms],
  ["join: gossip sent by the new member in 15 s (kB)", ({ join }) => join.gossipBytes / 1e3],
  [
    "idle traffic per member after events from 9,000 senders (kB/s)",
    ({ senders }) => senders.bytesPerSecond / 1e3,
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
  const standard = await measureStorms({ ...setup, gossip: "plain" });
  const largest = await measureStorms({
    ...setup,
    memberCount: RECOMMENDED_MEMBERS,
    gossip: "default",
  });
  const [size, largestSize] = [STORM_MEMBERS, RECOMMENDED_MEMBERS].map(formatNumber);
  return table([
    ["members", `${size}, standard gossip`, `${size}, default`, `${largestSize}, default`],
    ...ROWS.map(([label, read]) =>
      [label].concat([standard, ours, largest].map(read).map(formatNumber)),
    ),
  ]);
}

function sum(storms: Storms, count: "dropped" | "droppedAtCollector"): number {
  return Object.values(storms).reduce((total, load) => total + load[count], 0);
}
