/**
 * `pnpm sim`: simulates clusters.
 *
 * Exits with 0 on success, 1 if an expectation failed, and 2 for an invalid command or scenario.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { argv, exit, stderr, stdout } from "node:process";
import { SimulationError } from "@x/simulator";
import { figuresOf, figuresText, samplesCsv } from "./run-results.ts";
import { planetlabRttMs } from "./planetlab.ts";
import { ProgressLine } from "./progress.ts";
import { reportHtml } from "./report-html.ts";
import { runScenario, shrinkFaults } from "./run-scenario.ts";
import { readRequest, type SimRequest } from "./scenario-flags.ts";
import { UsageError } from "./scenario.ts";

const USAGE = `Usage: pnpm sim [scenario.json] [flags]         run a scenario
       pnpm sim scale [members …]               time and memory for each size
       pnpm sim evidence [swim|lifeguard|rapid|epidemic|storms|networks …] [--write]
       pnpm sim tuning                          failure detection at three probe intervals
       pnpm sim explore [--seeds N] [--from SEED]
       pnpm sim explore --exhaustive [--states N]
       pnpm sim fuzz [--cases N] [--seconds N] [--enlarge N]
All keys of a scenario, and all flags: tools/scenarios/README.md
`;

async function main(args: readonly string[]): Promise<number> {
  const [command = "", ...rest] = args;
  switch (command) {
    case "help":
    case "--help":
      stdout.write(USAGE);
      return 0;
    case "scale":
      return (await import("./scale.ts")).scaleCommand(rest);
    case "evidence":
      return (await import("./evidence/evidence-command.ts")).evidenceCommand(rest);
    case "tuning":
      return (await import("./tuning.ts")).tuningCommand();
    case "explore":
      return (await import("./explore/explore-command.ts")).exploreCommand(rest);
    case "fuzz":
      return (await import("./fuzz/fuzz-command.ts")).fuzzCommand(rest);
    default:
      return play(readRequest(args));
  }
}

function play(request: SimRequest): number {
  const { command, outFolder, scenario } = request;
  const line = new ProgressLine();
  const started = performance.now();
  const outcome = runScenario(scenario, {
    planetlab: planetlabRttMs,
    replayHint: command,
    progress: ({ cluster, endMs }) => {
      const { nowMs, simulation, views } = cluster;
      const time = `${(nowMs / 1_000).toFixed(1)} of ${(endMs / 1_000).toFixed(0)} virtual s`;
      line.show(
        `${time}  ${views.agreeingCount}/${views.upCount} agree`,
        simulation.timeline.count,
      );
    },
  });
  line.clear();
  const results = figuresOf(outcome);
  const realS = (performance.now() - started) / 1_000;
  const eventCount = outcome.cluster.simulation.timeline.count;
  stdout.write(`${figuresText(results)}\n`);
  stdout.write(
    `took ${realS.toFixed(1)} s, ${Math.round(eventCount / realS).toLocaleString("en-US")} events/s\n`,
  );
  mkdirSync(outFolder, { recursive: true });
  writeFileSync(join(outFolder, "figures.json"), `${JSON.stringify(results, undefined, 2)}\n`);
  writeFileSync(join(outFolder, "samples.csv"), samplesCsv(outcome));
  writeFileSync(join(outFolder, "report.html"), reportHtml(outcome, command));
  stdout.write(`report: ${join(outFolder, "report.html")}\n`);
  if (outcome.failures.length === 0) return 0;
  stderr.write(`\nnot as expected (seed ${scenario.seed}):\n`);
  for (const failure of outcome.failures) stderr.write(`  ${failure}\n`);
  stderr.write(`last events:\n${outcome.lastEvents}\nreplay: ${command}\n`);
  if (request.shrinks && scenario.faults.length > 0) reportShrunk(request);
  return 1;
}

function reportShrunk({ scenario }: SimRequest): void {
  stderr.write("looking for the smallest fault plan that fails …\n");
  const faults = shrinkFaults(scenario, { planetlab: planetlabRttMs });
  stderr.write(`${faults.length} of ${scenario.faults.length} faults:\n`);
  stderr.write(`${JSON.stringify(faults, undefined, 2)}\n`);
}

main(argv.slice(2)).then(
  (code) => exit(code),
  (error: unknown) => {
    const { cause, code, message, stack } = error as NodeJS.ErrnoException;
    const isUsage = error instanceof UsageError || /^ERR_PARSE_ARGS|^ENOENT/.test(code ?? "");
    const isKnown = isUsage || error instanceof SimulationError;
    stderr.write(`${isKnown ? message : stack}\n`);
    if (cause instanceof Error) stderr.write(`${cause.stack}\n`);
    exit(isUsage ? 2 : 1);
  },
);
