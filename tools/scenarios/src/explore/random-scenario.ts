/**
 * Runs Serf clusters under random fault injection, and checks the invariants of both Serf and SWIM
 * after every simulation step. `random-exploration.ts` does the same for SWIM alone.
 */
import { randomFaults, SeededRandom, SimulationError, type Checker } from "@x/simulator";
import { monotonicClocks } from "../../../../packages/serf/test/simulation/checkers/monotonic-clocks.ts";
import { limitsHold } from "../../../../packages/serf/test/simulation/checkers/limits-hold.ts";
import { monotonicIncarnations } from "../../../../packages/swim/test/simulation/checkers/monotonic-incarnations.ts";
import { noResurrection } from "../../../../packages/swim/test/simulation/checkers/no-resurrection.ts";
import { incarnationOwnership } from "../../../../packages/swim/test/simulation/checkers/incarnation-ownership.ts";
import { believesInItself, ofSerf, ofSwim } from "../checkers.ts";
import type { Core } from "../cluster.ts";
import { runScenario, shrinkFaults, type Outcome } from "../run-scenario.ts";
import type { Failure } from "./random-exploration.ts";
import { checkScenario, type Scenario, type ScenarioFault, type Work } from "../scenario.ts";

/** Every fault begins within this time after the cluster has formed. */
const FAULT_WINDOW_MS = 40_000;
/**
 * The time allowed for convergence after the last fault. It covers the slowest case, where both
 * sides of a partition have reaped each other.
 */
const CONVERGENCE_TIMEOUT_MS = 300_000;

/** Every kind of fault that a scenario can inject. */
export const FAULT_KINDS: readonly ScenarioFault["kind"][] = [
  "crash",
  "disk",
  "drift",
  "flap",
  "impair",
  "move",
  "partition",
  "pause",
  "rename",
  "slow",
];

/** Generates a random scenario. The same seed always produces the same scenario. */
export function scenarioOf(seed: number): Scenario {
  const random = new SeededRandom(seed).fork("scenario");
  const members = 4 + random.below(4);
  const names = Array.from({ length: members }, (_, index) => `m${index}`);
  const faults = Array.from({ length: 2 + random.below(6) }, () => randomFault(random, names));
  const udpBlocked = random.chance(0.1);
  // Without UDP, a join spreads only by push/pull with random peers, which can take many rounds.
  const formedWithinMs = udpBlocked ? CONVERGENCE_TIMEOUT_MS : 60_000;
  const scenario = {
    seed,
    members,
    layer: "serf",
    profile: "local",
    serfOptions: { reconnectIntervalMs: 10_000 },
    durationMs: FAULT_WINDOW_MS * 2 + CONVERGENCE_TIMEOUT_MS,
    settleWithinMs: formedWithinMs,
    sampleEveryMs: 500,
    network: {
      latency: { kind: "log-normal", medianMs: 5, sigma: 0.8 },
      duplicateRatio: 0.01,
      reorderRatio: 0.02,
      // Never combine blocked UDP with packet loss, because false positives would keep occurring.
      // Packet loss causes TCP retransmissions that outlast the ping timeout, so healthy members
      // become suspect. Without UDP, they can refute the suspicion only in a push/pull.
      ...(udpBlocked ? { udpBlocked } : { lossRatio: 0.01 }),
    },
    oldVersionMembers: random.chance(0.3) ? [random.pick(names)] : [],
    faults: oneRestartPerMember(faults).toSorted((first, second) => first.atMs - second.atMs),
    workload: Array.from({ length: 6 }, () => randomWork(random, names)),
    expect: { formedWithinMs, agreeWithinMs: CONVERGENCE_TIMEOUT_MS - 10_000 },
  };
  return checkScenario(scenario, `seed ${seed}`);
}

/**
 * Runs the scenario that `seed` generates. Returns the outcome if it passes. Otherwise returns the
 * failure, with a minimal set of faults that still causes a failure.
 */
export function runSeed(seed: number): Outcome | Failure {
  const scenario = scenarioOf(seed);
  const replayHint = `pnpm sim explore --from ${seed} --seeds 1`;
  const options = { checkers: everyChecker, endsWhenAgreed: true, replayHint };
  let message: string;
  try {
    const outcome = runScenario(scenario, options);
    if (outcome.failures.length === 0) return outcome;
    message = `seed ${seed}: ${outcome.failures.join("; ")}\nlast events:\n${outcome.lastEvents}\nreplay: ${replayHint}`;
  } catch (error) {
    if (!(error instanceof SimulationError)) throw error;
    message = error.message;
  }
  return { message, smallest: shrinkFaults(scenario, options) };
}

/**
 * Creates all SWIM and Serf invariant checkers. Checkers are stateful, so each run needs new
 * instances.
 */
function everyChecker(): readonly Checker<Core>[] {
  return [
    ofSwim(monotonicIncarnations()),
    ofSwim(incarnationOwnership()),
    ofSwim(noResurrection()),
    ofSerf(monotonicClocks()),
    ofSerf(limitsHold()),
    believesInItself(),
  ];
}

function randomFault(random: SeededRandom, names: readonly string[]): ScenarioFault {
  const kind = random.pick(FAULT_KINDS);
  const atMs = random.below(FAULT_WINDOW_MS);
  const member = random.pick(names);
  switch (kind) {
    case "crash":
      return {
        kind,
        atMs,
        member,
        scope: random.pick(["process", "machine"]),
        restartAfterMs: 1 + random.below(FAULT_WINDOW_MS / 2),
        snapshot: random.pick(["kept", "lost", "torn"]),
      };
    case "disk": {
      const error = random.pick(["full", "unwritable", "rename"] as const);
      return { kind, atMs, forMs: 1 + random.below(FAULT_WINDOW_MS), member, error };
    }
    case "move":
      return { kind, atMs, member };
    case "rename":
      return { kind, atMs, member, to: `new-${member}` };
    default: {
      const [fault] = randomFaults(random, {
        members: names,
        count: 1,
        withinMs: FAULT_WINDOW_MS,
        kinds: [kind],
      });
      // Replay packets instead of corrupting them. These scenarios use no encryption, so a
      // corrupted packet could be accepted as a valid message.
      if (fault?.kind !== "impair" || (fault.rule.corruptRatio ?? 0) === 0) {
        return fault as ScenarioFault;
      }
      const { corruptRatio: replayRatio = 0, ...rule } = fault.rule;
      return { ...fault, rule: { ...rule, replayRatio } };
    }
  }
}

/** Keeps only the first crash, move or rename of each member, so that these never overlap. */
function oneRestartPerMember(faults: readonly ScenarioFault[]): readonly ScenarioFault[] {
  const gone = new Set<string>();
  return faults.filter((fault) => {
    if (fault.kind !== "move" && fault.kind !== "rename" && fault.kind !== "crash") return true;
    if (gone.has(fault.member)) return false;
    gone.add(fault.member);
    return true;
  });
}

function randomWork(random: SeededRandom, names: readonly string[]): Work {
  const atMs = random.below(FAULT_WINDOW_MS);
  const member = random.pick(names);
  const kind = random.pick(["event", "query", "tags"] as const);
  if (kind === "tags") return { kind, atMs, member, tags: { at: String(atMs) } };
  return kind === "event" ? { kind, atMs, member, count: 3, everyMs: 500 } : { kind, atMs, member };
}
