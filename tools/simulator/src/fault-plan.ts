/** Fault injection plans. A plan is plain data, so it can be printed, replayed and shrunk. */
import type { LinkRule, MemberSelection } from "./link-rules.ts";
import type { Outage } from "./outage.ts";
import type { SeededRandom } from "./seeded-random.ts";
import { SimulationError } from "./simulation-error.ts";

/** When a fault begins, in virtual ms after the plan was injected. */
interface At {
  readonly atMs: number;
}

/** The duration of a fault, in virtual ms. */
interface For {
  readonly forMs: number;
}

/** A scheduled failure of a member or of the network. */
export type Fault =
  /** Crashes a member. It restarts after `restartAfterMs`, or stays down if that is omitted. */
  | (At & {
      readonly kind: "crash";
      readonly member: string;
      readonly scope: "process" | "machine";
      readonly restartAfterMs?: number;
    })
  | (At & For & { readonly kind: "pause"; readonly member: string })
  | (At & For & { readonly kind: "slow"; readonly member: string; readonly serviceMs: number })
  | (At & For & { readonly kind: "drift"; readonly member: string; readonly rate: number })
  /** Splits the network. Members that are not listed form an additional group. */
  | (At & For & { readonly kind: "partition"; readonly groups: readonly (readonly string[])[] })
  /** Degrades links in one direction. Use `lossRatio: 1` for a one-way partition. */
  | (At & For & { readonly kind: "impair"; readonly rule: LinkRule })
  /** The links alternate between down and up, starting with down. */
  | (At &
      For & {
        readonly kind: "flap";
        readonly from: MemberSelection;
        readonly to: MemberSelection;
        readonly isOneWay: boolean;
        readonly downMs: number;
        readonly upMs: number;
      });

/** The simulation methods that fault injection uses. */
export interface FaultTarget {
  after(delayMs: number, action: () => void): void;
  isRunning(name: string): boolean;
  crash(name: string, scope: "process" | "machine"): void;
  restart(name: string): void;
  pause(name: string): Outage;
  slowDown(name: string, serviceMs: number): Outage;
  drift(name: string, rate: number): Outage;
  partition(groups: readonly (readonly string[])[]): Outage;
  impair(rule: LinkRule): Outage;
}

/**
 * Schedules a plan's faults relative to the current time.
 *
 * A fault is skipped if its member is not running, for example after an earlier crash. Any subset
 * of a plan is therefore a valid plan too, which `smallestFailing` relies on when it shrinks a
 * plan.
 */
export function injectFaults(target: FaultTarget, plan: readonly Fault[]): void {
  for (const fault of plan) target.after(fault.atMs, () => begin(target, fault));
}

/** Returns the time when a plan's last fault ends, in ms after injection. */
export function planEndMs(plan: readonly Fault[]): number {
  return plan.reduce((endMs, fault) => {
    const durationMs = fault.kind === "crash" ? (fault.restartAfterMs ?? 0) : fault.forMs;
    return Math.max(endMs, fault.atMs + durationMs);
  }, 0);
}

function begin(target: FaultTarget, fault: Fault): void {
  switch (fault.kind) {
    case "crash": {
      const { member, scope, restartAfterMs } = fault;
      if (!target.isRunning(member)) return;
      target.crash(member, scope);
      if (restartAfterMs === undefined) return;
      target.after(restartAfterMs, () => {
        if (!target.isRunning(member)) target.restart(member);
      });
      return;
    }
    case "pause":
      if (target.isRunning(fault.member)) target.pause(fault.member).forMs(fault.forMs);
      return;
    case "slow":
      if (!target.isRunning(fault.member)) return;
      target.slowDown(fault.member, fault.serviceMs).forMs(fault.forMs);
      return;
    case "drift":
      if (!target.isRunning(fault.member)) return;
      target.drift(fault.member, fault.rate).forMs(fault.forMs);
      return;
    case "partition":
      target.partition(fault.groups).forMs(fault.forMs);
      return;
    case "impair":
      target.impair(fault.rule).forMs(fault.forMs);
      return;
    case "flap":
      flap(target, fault, fault.forMs);
      return;
  }
}

function flap(
  target: FaultTarget,
  fault: Extract<Fault, { readonly kind: "flap" }>,
  remainingMs: number,
): void {
  if (remainingMs <= 0) return;
  const { from, to, isOneWay, downMs, upMs } = fault;
  const durationMs = Math.min(downMs, remainingMs);
  target.impair({ from, to, lossRatio: 1 }).forMs(durationMs);
  if (!isOneWay) target.impair({ from: to, to: from, lossRatio: 1 }).forMs(durationMs);
  // Advance by at least 1 ms, so that zero `downMs` and `upMs` cannot cause an infinite loop.
  const roundMs = Math.max(1, downMs + upMs);
  target.after(roundMs, () => flap(target, fault, remainingMs - roundMs));
}

/**
 * Creates a random plan.
 *
 * @param members - the members that may fail; at least two.
 * @param withinMs - all faults begin and end within this time.
 * @throws {RangeError} if there are fewer than two members.
 */
export function randomFaults(
  random: SeededRandom,
  options: {
    readonly members: readonly string[];
    readonly count: number;
    readonly withinMs: number;
    /** The kinds of fault to choose from. Default all. */
    readonly kinds?: readonly Fault["kind"][];
  },
): Fault[] {
  const { members, count, withinMs, kinds = ALL_KINDS } = options;
  if (members.length < 2) throw new RangeError("a fault plan needs at least two members");
  return Array.from({ length: count }, () => {
    const atMs = Math.floor(random.between(0, withinMs / 2));
    const forMs = Math.floor(random.between(1, withinMs / 2));
    return randomFault(random, random.pick(kinds), { atMs, forMs, members });
  }).sort((first, second) => first.atMs - second.atMs);
}

const ALL_KINDS: readonly Fault["kind"][] = [
  "crash",
  "pause",
  "slow",
  "drift",
  "partition",
  "impair",
  "flap",
];

function randomFault(
  random: SeededRandom,
  kind: Fault["kind"],
  { atMs, forMs, members }: At & For & { readonly members: readonly string[] },
): Fault {
  const member = random.pick(members);
  const others = members.filter((name) => name !== member);
  const some = others.filter(() => random.chance(0.5));
  const to = some.length > 0 ? some : others;
  switch (kind) {
    case "crash": {
      const scope = random.chance(0.5) ? "process" : "machine";
      return { kind, atMs, member, scope, restartAfterMs: forMs };
    }
    case "pause":
      return { kind, atMs, forMs, member };
    case "slow":
      return { kind, atMs, forMs, member, serviceMs: Math.floor(random.between(1, 200)) };
    case "drift":
      return { kind, atMs, forMs, member, rate: random.between(0.9, 1.1) };
    case "partition":
      return { kind, atMs, forMs, groups: [to] };
    case "impair":
      return { kind, atMs, forMs, rule: randomRule(random, [member], to) };
    case "flap": {
      const downMs = Math.floor(random.between(1, 5_000));
      const upMs = Math.floor(random.between(1, 5_000));
      return { kind, atMs, forMs, from: [member], to, isOneWay: random.chance(0.5), downMs, upMs };
    }
  }
}

function randomRule(
  random: SeededRandom,
  from: readonly string[],
  to: readonly string[],
): LinkRule {
  const ratio = (): number => Math.round(random.between(1, 100)) / 100;
  return random.pick<() => LinkRule>([
    () => ({ from, to, lossRatio: 1 }),
    () => ({ from, to, lossRatio: ratio() }),
    () => ({ from, to, datagramLossRatio: 1 }),
    () => ({ from, to, extraLatencyMs: Math.floor(random.between(1, 1_000)) }),
    () => ({ from, to, duplicateRatio: ratio() }),
    () => ({ from, to, corruptRatio: ratio() }),
    () => ({ from, to, replayRatio: ratio() }),
  ])();
}

/**
 * Shrinks a failing plan by greedily removing one fault at a time while the plan still fails.
 *
 * @param run - runs a plan from the start, and must be deterministic. It signals failure by
 * returning true or throwing a `SimulationError`.
 * @param maxTries - the maximum number of runs. Default 60.
 */
export function smallestFailing<Planned>(
  plan: readonly Planned[],
  run: (plan: readonly Planned[]) => unknown,
  maxTries: number = 60,
): readonly Planned[] {
  const fails = (candidate: readonly Planned[]): boolean => {
    try {
      return run(candidate) === true;
    } catch (error) {
      if (error instanceof SimulationError) return true;
      throw error;
    }
  };
  let smallest = plan;
  let index = 0;
  for (let attempt = 0; attempt < maxTries && index < smallest.length; attempt += 1) {
    const fewer = smallest.toSpliced(index, 1);
    if (fails(fewer)) {
      smallest = fewer;
      // Start over, because this removal may have made an earlier fault unnecessary.
      index = 0;
    } else index += 1;
  }
  return smallest;
}
