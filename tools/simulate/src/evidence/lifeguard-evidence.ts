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
import type { CoreEvent, SwimKnobs } from "../cluster.ts";
import { quantile } from "../measurements.ts";
import { crash, formedCluster, secondsText, type EvidenceRow } from "./evidence.ts";

const MEMBERS = 128;
const SLOW = 16;
const BLOCKED_MS = 16_384;
const AWAKE_MS = 1_024;
/** How long packets of a slow member are delayed in each direction. */
const BEHIND_MS = 6_000;
/** A worse delay: longer than the shortest suspicion. */
const FAR_BEHIND_MS = 12_000;
const DURATION_MS = 120_000;

const NEITHER: SwimKnobs = { awarenessMaxMultiplier: 1, suspicionMaxTimeoutMultiplier: 1 };
const BOTH: SwimKnobs = { awarenessMaxMultiplier: 8, suspicionMaxTimeoutMultiplier: 6 };

/** The components of Lifeguard, our own additions, and the settings that the paper recommends. */
const CONFIGURATIONS: Readonly<Record<string, SwimKnobs>> = {
  "SWIM (neither)": NEITHER,
  "local health alone": { ...BOTH, suspicionMaxTimeoutMultiplier: 1 },
  "dynamic suspicion alone": { ...BOTH, awarenessMaxMultiplier: 1 },
  "Lifeguard (both)": BOTH,
  "SWIM, news at the tick, no checks of suspects": {
    ...NEITHER,
    eagerGossip: false,
    checkSuspects: false,
    believeRefusals: false,
    repeatedPingCount: 0,
  },
  "SWIM, α = 5": { ...NEITHER, suspicionMultiplier: 5 },
  "Lifeguard, α = 5, β = 6 (the paper's)": { suspicionMultiplier: 5 },
};

export function* lifeguardEvidence(): Iterable<EvidenceRow> {
  yield* falseDeaths(CONFIGURATIONS, BEHIND_MS, [1, 2]);
  const far = { "SWIM, 12 s behind, one seed": NEITHER, "Lifeguard, the same": BOTH };
  yield* falseDeaths(far, FAR_BEHIND_MS, [1]);
  yield detection("SWIM (neither)", NEITHER);
  yield detection("Lifeguard (both)", BOTH);
}

/** Compares each configuration with the first one. */
function* falseDeaths(
  configurations: Readonly<Record<string, SwimKnobs>>,
  behindMs: number,
  seeds: readonly number[],
): Iterable<EvidenceRow> {
  let plain: number | undefined;
  for (const [title, swim] of Object.entries(configurations)) {
    const runs = seeds.map((seed) => slowMembers({ seed, swim, behindMs }));
    const all = runs.reduce((sum, run) => sum + run.all, 0);
    const atHealthy = runs.reduce((sum, run) => sum + run.atHealthy, 0);
    plain ??= all;
    yield [
      `${title}: healthy members declared dead (of these, at healthy observers)`,
      "Lifeguard 50 to 100 times fewer than SWIM",
      `${all} (${atHealthy}); ${all === 0 ? "none left" : `${(plain / all).toFixed(1)} times fewer`}`,
    ];
  }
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

function detection(title: string, swim: SwimKnobs): EvidenceRow {
  const formed = formedCluster(MEMBERS, { seed: 1, layer: "swim", swim });
  const crashes = Array.from({ length: 20 }, (_, index) => {
    const times = crash(formed, `m${1 + index}`);
    formed.cluster.simulation.runFor(15_000);
    return times;
  });
  const text = (times: readonly number[]): string =>
    `${secondsText(quantile(times, 0.5))}, ${secondsText(quantile(times, 0.95))}`;
  return [
    `${title}: a crash is detected / known to all, median and 95th percentile of 20`,
    "about the same for all configurations",
    `${text(crashes.map(({ deadMs }) => deadMs))} / ${text(crashes.map(({ knownMs }) => knownMs))}`,
  ];
}
