/** `pnpm sim explore`: looks for bugs by random fault injection or bounded model checking. */
import { stderr, stdout } from "node:process";
import { readArguments } from "../arguments.ts";
import { ProgressLine } from "../progress.ts";
import { exploreAll } from "./model-checker.ts";
import { exploreSwim, type Failure, type EventCounts } from "./random-exploration.ts";
import { runSeed } from "./random-scenario.ts";
import type { Budget } from "./three-member-model.ts";

/** Runs `pnpm sim explore`. Returns the exit code: 1 if it found a failure, and otherwise 0. */
export function exploreCommand(args: readonly string[]): number {
  const { numbers, switches } = readArguments(
    args,
    ["seeds", "from", "states", "depth", "drops", "duplicates", "crashes", "in-flight"],
    ["exhaustive"],
  );
  return switches.has("exhaustive") ? exhaustive(numbers) : random(numbers);
}

function random({ from = 1, seeds = 300 }: Readonly<Record<string, number>>): number {
  const nothing: EventCounts = { faults: 0, suspicions: 0, refutations: 0, deaths: 0 };
  const [swim, serf] = [{ ...nothing }, { ...nothing }];
  const line = new ProgressLine();
  let failureCount = 0;
  for (let seed = from; seed < from + seeds; seed += 1) {
    line.show(`seed ${seed}, ${failureCount} failed`, swim.faults + serf.faults);
    const failure = exploreSwim(seed, swim) ?? exploreSerf(seed, serf);
    if (failure === undefined) continue;
    failureCount += 1;
    line.clear();
    stderr.write(
      `${failure.message}\nsmallest plan that fails: ${JSON.stringify(failure.smallest)}\n`,
    );
  }
  line.clear();
  const text = (eventCounts: EventCounts): string =>
    Object.entries(eventCounts)
      .map(([what, count]) => `${count} ${what}`)
      .join(", ");
  stdout.write(
    `${seeds} seeds from ${from}: ${failureCount} failed\n` +
      `  SWIM alone: ${text(swim)}\n` +
      `  whole members: ${text(serf)}\n`,
  );
  return failureCount === 0 ? 0 : 1;
}

function exploreSerf(seed: number, eventCounts: EventCounts): Failure | undefined {
  const result = runSeed(seed);
  if ("smallest" in result) return result;
  const { falseDeaths, refutations, suspicions, faultAffectedDeaths } = result.measurements;
  eventCounts.faults += result.scenario.faults.length;
  eventCounts.suspicions += suspicions;
  eventCounts.refutations += refutations;
  eventCounts.deaths += falseDeaths + faultAffectedDeaths;
  return undefined;
}

/**
 * The bounds of the model checker's two default searches. `DEEP` allows fewer faults than `WIDE`,
 * so it branches less and reaches longer executions within the same state limit.
 */
const DEEP: Budget = { drops: 2, duplicates: 0, crashes: 1, incarnation: 4, inFlight: 0 };
const WIDE: Budget = { drops: 3, duplicates: 1, crashes: 1, incarnation: 4, inFlight: 2 };

function exhaustive({
  depth = Infinity,
  states = 100_000,
  "in-flight": inFlight,
  ...limits
}: Readonly<Record<string, number>>): number {
  const own = { ...limits, ...(inFlight !== undefined && { inFlight }) };
  const budgets = Object.keys(own).length > 0 ? [{ ...DEEP, ...own }] : [DEEP, WIDE];
  const stateLimit = Math.ceil(states / budgets.length);
  return Math.max(...budgets.map((budget) => exhaust(budget, stateLimit, depth)));
}

function exhaust(budget: Budget, stateLimit: number, maxDepth: number): number {
  const line = new ProgressLine();
  const result = exploreAll(budget, {
    maxDepth,
    stateLimit,
    progress: (stateCount, depth) => line.show(`${stateCount} states, depth ${depth}`, stateCount),
  });
  line.clear();
  const { completeDepth, eventCounts, stateCount, transitionCount, violation } = result;
  const depth = completeDepth === Infinity ? "all there are" : `all within ${completeDepth} steps`;
  stdout.write(
    `up to ${budget.drops} drops, ${budget.duplicates} duplicates, ${budget.crashes} crashes, ` +
      `${budget.inFlight} packets in flight while time passes: ` +
      `${stateCount} states visited (${depth}), ${transitionCount} transitions; ` +
      `${eventCounts.suspicions} suspicions, ${eventCounts.refutations} refutations, ${eventCounts.deaths} deaths\n`,
  );
  if (violation === undefined) return 0;
  stderr.write(`${violation.what}\nafter:\n`);
  for (const choice of violation.path) stderr.write(`  ${JSON.stringify(choice)}\n`);
  return 1;
}
