/**
 * Lifeguard: how many healthy members are declared dead because others are slow, for each component of
 * Lifeguard.
 *
 * The packets of a slow member are delayed in both directions, but its timers are not. So it receives an
 * ack, or the refutation of its own accusation, only after its timer has ended.
 *
 * Source: Dadgar, Phillips, Currey, *Lifeguard*, arXiv:1707.00788, §V: a part of the members is
 * blocked before it sends and after it receives, runs for a moment, and is blocked again.
 */
import { formatNumber, table } from "../../../bench/src/update-docs.ts";
import type { CoreEvent, SwimKnobs } from "../cluster.ts";
import { quantile } from "../measurements.ts";
import { crash, formedCluster, secondsText } from "./evidence.ts";

const MEMBERS = 128;
const SLOW = 16;
const BLOCKED_MS = 16_384;
const AWAKE_MS = 1_024;
/** How long packets of a slow member are delayed in each direction. */
const BEHIND_MS = 6_000;
/** A worse delay: longer than the shortest suspicion. */
const FAR_BEHIND_MS = 12_000;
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
  const delays = [BEHIND_MS, FAR_BEHIND_MS];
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

/** A run with some slow members. */
export interface SlowStory {
  readonly seed: number;
  readonly swim: SwimKnobs;
  readonly members?: number;
  /** Every seventh member is slow, but at most this many. */
  readonly slow?: number;
  readonly behindMs?: number;
  readonly durationMs?: number;
}

/** How often members declare a healthy member dead: all members, and only healthy ones. */
export function slowMembers(story: SlowStory): { all: number; atHealthy: number } {
  const { seed, swim, members = MEMBERS, behindMs = BEHIND_MS, durationMs = DURATION_MS } = story;
  const slow = Array.from({ length: story.slow ?? SLOW }, (_, index) => `m${1 + index * 7}`);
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

/** The median of several crashes. */
function crashKnownMs(swim: SwimKnobs): number {
  const formed = formedCluster(MEMBERS, { seed: 1, layer: "swim", swim });
  const times = Array.from({ length: CRASHES }, (_, index) => {
    const { knownMs } = crash(formed, `m${1 + index}`);
    formed.cluster.simulation.runFor(15_000);
    return knownMs;
  });
  return quantile(times, 0.5);
}
