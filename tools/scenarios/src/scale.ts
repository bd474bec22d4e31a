/**
 * `pnpm sim scale`: measures how much time and memory the simulation needs for each cluster size.
 *
 * The members run Serf, and know each other from the start. The cluster is idle, and then one
 * member crashes. Each size runs in its own process, so that its memory use can be measured
 * separately.
 */
import { spawnSync } from "node:child_process";
import { argv, cpuUsage, execArgv, execPath, memoryUsage, stdout } from "node:process";
import { readArguments } from "./arguments.ts";
import { formAtOnce } from "./formed-at-once.ts";

const SIZES = ["100", "300", "1000", "2000"] as const;
const STEADY_MS = 10_000;
/**
 * Node flags that raise V8's heap limits. The default old generation is too small for 5,000
 * members. The default young generation fills up while most packets are still in use, so they would
 * survive garbage collection there.
 */
const HEAP_FLAGS = ["--max-old-space-size=20000", "--max-semi-space-size=128"];

/**
 * Runs `pnpm sim scale`. Returns the exit code: 1 if the simulation failed for any cluster size,
 * and otherwise 0.
 */
export function scaleCommand(args: readonly string[]): number {
  const { switches, words } = readArguments(args, [], ["here"]);
  if (switches.has("here")) {
    const cells = Object.values(measureScale(Number(words[0])));
    stdout.write(
      `| ${cells.map((cell) => cell.toLocaleString("en-US", { maximumFractionDigits: 1 })).join(" | ")} |\n`,
    );
    return 0;
  }
  stdout.write(
    "| members | CPU to form it, s | quiet: × real time | a crash known to all, s | datagrams | resident, MiB |\n" +
      "| ---: | ---: | ---: | ---: | ---: | ---: |\n",
  );
  const sizes = words.length === 0 ? SIZES : words;
  const codes = sizes.map((size) => {
    const command = [...execArgv, ...HEAP_FLAGS, argv[1] ?? "", "scale", size, "--here"];
    return spawnSync(execPath, command, { stdio: "inherit" }).status;
  });
  return codes.every((code) => code === 0) ? 0 : 1;
}

/** Measures one cluster size in the current process. */
export function measureScale(members: number) {
  const start = cpuUsage();
  const cpuS = (): number => {
    const { system, user } = cpuUsage(start);
    return (system + user) / 1e6;
  };
  const setup = {
    seed: 1,
    layer: "serf",
    keepEvents: 0,
    digest: false,
    keepsSnapshots: false,
  } as const;
  const cluster = formAtOnce(members, setup);
  const { simulation, views } = cluster;
  const formedCpuS = cpuS();
  simulation.runFor(STEADY_MS);
  const steadySpeed = STEADY_MS / 1_000 / (cpuS() - formedCpuS);
  cluster.crash(`m${Math.floor(members / 2)}`, "machine");
  const knownMs = simulation.runUntil(() => views.allAgree, { withinMs: 300_000 });
  return {
    members,
    formedCpuS,
    steadySpeed,
    knownToAllS: knownMs / 1_000,
    datagrams: simulation.traffic().datagramsSent,
    residentMiB: memoryUsage.rss() / 1_048_576,
  };
}
