/**
 * Measures how far each component of Lifeguard reduces the false positives caused by slow members.
 *
 * A slow member's packets are delayed in both directions, but its timers fire on time. Acks and
 * refutations therefore reach it after its probe or suspicion has already timed out.
 *
 * Source: Dadgar, Phillips, Currey, *Lifeguard*, arXiv:1707.00788, §V. In that experiment, some
 * members are blocked just before sending and just after receiving messages. They are unblocked
 * briefly and then blocked again.
 */
import { formatNumber, table } from "@x/bench/update-docs";
import type { CoreEvent, SwimKnobs } from "../cluster.ts";
import { quantile } from "../measurements.ts";
import { crash, formedCluster, secondsText } from "./evidence.ts";

const MEMBERS = 128;
const SLOW = 16;
const BLOCKED_MS = 16_384;
const AWAKE_MS = 1_024;
/** How long packets of a slow member are delayed in each direction. */
const DELAY_MS = 6_000;
/** A packet delay for slow members that exceeds the minimum suspicion timeout. */
const LONG_DELAY_MS = 12_000;
const CRASHES = 20;
const DURATION_MS = 120_000;

const NEITHER: SwimKnobs = { awarenessMaxMultiplier: 1, suspicionMaxTimeoutMultiplier: 1 };
const BOTH: SwimKnobs = { awarenessMaxMultiplier: 8, suspicionMaxTimeoutMultiplier: 6 };

const CONFIGURATIONS: Readonly<Record<string, SwimKnobs>> = {
  "SWIM without Lifeguard": NEITHER,
  "with local health only": { ...BOTH, suspicionMaxTimeoutMultiplier: 1 },
  "with dynamic suspicion only": { ...BOTH, awarenessMaxMultiplier: 1 },
  "with both (the default)": BOTH,
};

export function lifeguardEvidence(): string {
  const delays = [DELAY_MS, LONG_DELAY_MS];
  const head = [
    "configuration",
    ...delays.map((behindMs) => `false positives with a delay of ${secondsText(behindMs, 0)}`),
    "time until all members detect a real crash",
  ];
  const rows = Object.entries(CONFIGURATIONS).map(([title, swim]) => {
    const counts = delays.map((behindMs) => slowMembers({ seed: 1, swim, behindMs }));
    const cells = counts.map(
      ({ all, atHealthy }) => `${formatNumber(all)} (${formatNumber(atHealthy)})`,
    );
    return [title, ...cells, secondsText(crashKnownMs(swim))];
  });
  return table([head, ...rows]);
}

/** The parameters of a simulation in which some members' packets are delayed. */
interface SlowMemberScenario {
  readonly seed: number;
  readonly swim: SwimKnobs;
  readonly members?: number;
  /** The number of slow members, which are `m1`, `m8`, `m15` and so on. Default 16. */
  readonly slow?: number;
  readonly behindMs?: number;
  readonly durationMs?: number;
}

/**
 * Simulates a cluster with slow members, and counts how often a healthy member is wrongly declared
 * dead. `all` counts these events at every member, and `atHealthy` counts only the events at
 * healthy members.
 */
export function slowMembers(scenario: SlowMemberScenario): { all: number; atHealthy: number } {
  const { seed, swim, members = MEMBERS, behindMs = DELAY_MS, durationMs = DURATION_MS } = scenario;
  const slow = Array.from({ length: scenario.slow ?? SLOW }, (_, index) => `m${1 + index * 7}`);
  const counted = { all: 0, atHealthy: 0 };
  let isCounting = false;
  const onEvent = (name: string, event: CoreEvent): void => {
    if (!isCounting || event.kind !== "member-left" || slow.includes(event.member.name)) return;
    counted.all += 1;
    if (!slow.includes(name)) counted.atHealthy += 1;
  };
  const { cluster } = formedCluster(members, { seed, layer: "swim", swim, onEvent });
  const { simulation } = cluster;
  isCounting = true;
  const endMs = cluster.nowMs + durationMs;
  const block = (name: string): void => {
    if (cluster.nowMs >= endMs) return;
    simulation.impair({ from: [name], to: "all", extraLatencyMs: behindMs }).forMs(BLOCKED_MS);
    simulation.impair({ from: "all", to: [name], extraLatencyMs: behindMs }).forMs(BLOCKED_MS);
    simulation.after(BLOCKED_MS + AWAKE_MS, () => block(name));
  };
  for (const name of slow) block(name);
  simulation.runFor(durationMs);
  return counted;
}

/** Returns the median time until all members detect a crash. */
function crashKnownMs(swim: SwimKnobs): number {
  const formed = formedCluster(MEMBERS, { seed: 1, layer: "swim", swim });
  const times = Array.from({ length: CRASHES }, (_, index) => {
    const { knownMs } = crash(formed, `m${1 + index}`);
    formed.cluster.simulation.runFor(15_000);
    return knownMs;
  });
  return quantile(times, 0.5);
}
