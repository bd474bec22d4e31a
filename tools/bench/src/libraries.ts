/**
 * `npm run bench libraries`: alternates between our microbenchmarks and their equivalents for
 * HashiCorp's Go libraries, and updates `docs/internals/benchmarks/libraries.md`.
 *
 * The Go benchmarks need `golang-go` and `golang-github-hashicorp-serf-dev` from Debian.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { machine, root, formatNumber, table, today, writeBlocks } from "./update-docs.ts";
import { goVersion, measureGo } from "./go-benchmarks.ts";
import { requireIdleMachine } from "./run-conditions.ts";
import { summarize } from "./statistics.ts";

interface Comparison {
  readonly what: string;
  /**
   * Identifies our Vitest benchmark by part of its file path, the start of its test's name, and its
   * own name.
   */
  readonly ours: readonly [file: string, group: string, name: string];
  /** Operations per iteration of our benchmark. Default 1. */
  readonly batch?: number;
  readonly go: string;
}

const comparisons: readonly Comparison[] = [
  {
    what: "Update a coordinate, default options",
    ours: ["vivaldi", "1,000 observations", "default options, 100 members"],
    batch: 1_000,
    go: "CoordinateUpdate",
  },
  {
    what: "Update a coordinate, HashiCorp's options",
    ours: ["vivaldi", "1,000 observations", "reference options, 100 members"],
    batch: 1_000,
    go: "CoordinateUpdate",
  },
  {
    what: "Fill a packet from 100 queued broadcasts",
    ours: ["gossip-broadcast", "100 queued broadcasts", "fill one packet of 1400 bytes"],
    go: "TakePacket100",
  },
  {
    what: "Fill a packet from 100,000 queued broadcasts",
    ours: ["gossip-broadcast", "100000 queued broadcasts", "fill one packet of 1400 bytes"],
    go: "TakePacket100000",
  },
  {
    what: "Encode an alive message",
    ours: ["packet-codec", "one alive message", "encode"],
    go: "AliveEncode",
  },
  {
    what: "Decode an alive message",
    ours: ["packet-codec", "one alive message", "decode"],
    go: "AliveDecode",
  },
  {
    what: "Compress 100 kB with LZW",
    ours: ["lzw", "LZW of 100 kB, members", "compress"],
    go: "LzwCompress",
  },
  {
    what: "Decompress 100 kB with LZW",
    ours: ["lzw", "LZW of 100 kB, members", "expand"],
    go: "LzwExpand",
  },
];

/** The part of Vitest's JSON report that holds the timings, in milliseconds. */
interface BenchReport {
  readonly testResults: readonly {
    readonly name: string;
    readonly assertionResults: readonly {
      readonly title: string;
      readonly benchmarks: readonly {
        readonly tasks: readonly {
          readonly name: string;
          readonly latency: { readonly mean: number };
        }[];
      }[];
    }[];
  }[];
}

function measureOurs(): BenchReport {
  const directory = mkdtempSync(join(tmpdir(), "serf-bench-"));
  const report = join(directory, "report.json");
  const files = ["observe-rtt", "take-broadcasts", "packet-codec", "lzw"];
  const args = ["vitest", "bench", "--run", "--reporter=json", `--outputFile=${report}`, ...files];
  execFileSync("npx", args, { cwd: root, stdio: ["ignore", "ignore", "inherit"] });
  const text = readFileSync(report, "utf8");
  rmSync(directory, { recursive: true });
  return JSON.parse(text) as BenchReport;
}

/**
 * Returns the mean time per operation of our benchmark, in microseconds. The mean is used because
 * Go's benchmarks also report it.
 */
function ourMicroseconds(report: BenchReport, { ours, batch = 1 }: Comparison): number {
  const [file, group, name] = ours;
  const found = report.testResults
    .filter((result) => result.name.includes(file))
    .flatMap(({ assertionResults }) => assertionResults)
    .filter(({ title }) => title.startsWith(group))
    .flatMap(({ benchmarks }) => benchmarks)
    .flatMap(({ tasks }) => tasks)
    .find((benchmark) => benchmark.name === name);
  if (found === undefined) throw new Error(`no benchmark ${ours.join(" / ")}`);
  return (found.latency.mean * 1_000) / batch;
}

const ROUND_COUNT = 3;
await requireIdleMachine();
const rounds = Array.from({ length: ROUND_COUNT }, () => ({
  ours: measureOurs(),
  go: measureGo(comparisons.map(({ go }) => go)),
}));
const rows = comparisons.map((comparison) => {
  const ours = summarize(rounds.map((round) => ourMicroseconds(round.ours, comparison))).median;
  const theirs = summarize(rounds.flatMap(({ go }) => go.get(comparison.go) ?? [])).median / 1_000;
  return [comparison.what, formatNumber(ours), formatNumber(theirs), (ours / theirs).toFixed(2)];
});
const head = ["Operation", "This project (µs)", "HashiCorp's Go library (µs)", "Ratio"];
const libraries = `${table([head, ...rows])}\n\nMeasured on ${today()} on ${machine()}, ${goVersion()}. Results are medians of ${ROUND_COUNT} alternating rounds.`;
console.log(libraries);
await writeBlocks("docs/internals/benchmarks/libraries.md", { libraries });
