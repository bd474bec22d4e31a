/**
 * `npm run bench encryption`: times packet encryption in the standalone binary's runtime, on Node
 * and in Go, and updates `docs/internals/benchmarks/libraries.md`. With `-- --short`, it prints the
 * results of one round and saves nothing.
 */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { goVersion, measureGo } from "./go-benchmarks.ts";
import { temporaryFolder } from "./install-package.ts";
import { requireIdleMachine } from "./run-conditions.ts";
import { summarize } from "./statistics.ts";
import { formatNumber, machine, root, table, today, writeBlocks } from "./update-docs.ts";

const OPERATIONS = {
  Seal1400: "Encrypt a 1,400-byte packet",
  Open1400: "Decrypt a 1,400-byte packet",
};
const isShort = process.argv.includes("--short");
const roundCount = isShort ? 1 : 5;

function outputOf(executable: string, ...args: readonly string[]): string {
  return execFileSync(executable, args, { cwd: root, encoding: "utf8" }).trim();
}

function timesOf(executable: string, ...args: readonly string[]): Record<string, number> {
  return JSON.parse(outputOf(executable, ...args)) as Record<string, number>;
}

const entryPoint = join(root, "tools/bench/src/encryption-loop.ts");
const directory = temporaryFolder();
const [file, script] = [join(directory, "loop"), join(directory, "loop.cjs")];
const bun = outputOf(process.execPath, "tools/run/binary/bun.mjs");
const options = JSON.stringify({ file, entryPoint, isAheadOfTime: true });
outputOf(bun, "tools/run/binary/compile.mjs", options);
buildSync({ entryPoints: [entryPoint], outfile: script, bundle: true, platform: "node" });

if (!isShort) await requireIdleMachine();
const rounds = Array.from({ length: roundCount }, () => ({
  binary: timesOf(file),
  node: timesOf(process.execPath, script),
  go: measureGo(Object.keys(OPERATIONS)),
}));
const rows = Object.entries(OPERATIONS).map(([name, title]) => {
  const theirs = summarize(rounds.flatMap(({ go }) => go.get(name) ?? [])).median / 1_000;
  const ours = (["binary", "node"] as const).map(
    (runtime) => summarize(rounds.map((round) => round[runtime][name] ?? NaN)).median,
  );
  const ratios = ours.map((time) => (time / theirs).toFixed(1));
  return [title, ...[...ours, theirs].map(formatNumber), ...ratios];
});
const times = ["Standalone binary (µs)", "Node.js (µs)", "Go (µs)"];
const head = ["Operation", ...times, "Ratio, binary", "Ratio, Node.js"];
const encryption = `${table([head, ...rows])}\n\nMeasured on ${today()} on ${machine()}, ${goVersion()}. Results are medians of ${roundCount} alternating rounds.`;
console.log(encryption);
if (!isShort) await writeBlocks("docs/internals/benchmarks/libraries.md", { encryption });
