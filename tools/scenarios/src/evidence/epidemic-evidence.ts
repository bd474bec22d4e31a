/**
 * Measures how long an update takes to reach every member by epidemic dissemination.
 *
 * The baseline is ideal push gossip: every member that has the update sends it to `fanout` random
 * members on each tick. Ticks are not synchronised, and there is no loss or latency.
 *
 * Source: Demers et al., *Epidemic Algorithms for Replicated Database Maintenance*, 1987.
 */
import { SeededRandom, VirtualClock } from "@x/simulator";
import { table } from "@x/bench/update-docs";
import type { SwimKnobs } from "../cluster.ts";
import { formedCluster, mean, runUntilQuiet } from "./evidence.ts";

const SIZES = [30, 100, 300] as const;
const RUMOURS = 40;

const STRATEGIES: Readonly<Record<string, SwimKnobs>> = {
  "gossip rounds only": { eagerGossip: false, probeIntervalMs: 0 },
  "standard gossip (rounds and piggybacking)": { eagerGossip: false },
  "eager gossip (the default)": {},
};

export function epidemicEvidence(): string {
  const rows = SIZES.map((size) => {
    const times = [
      idealLastMs(size),
      ...Object.values(STRATEGIES).map((swim) => lastMs(size, swim)),
    ];
    return [String(size), ...times.map((ms) => `${Math.round(ms)} ms`)];
  });
  return table([["members", "ideal model", ...Object.keys(STRATEGIES)], ...rows]);
}

/** Returns the mean time for an update to reach every member under ideal push gossip. */
export function idealLastMs(
  memberCount: number,
  {
    fanout = 3,
    tickMs = 200,
    runs = RUMOURS,
  }: { fanout?: number; tickMs?: number; runs?: number } = {},
): number {
  const random = new SeededRandom(1);
  const lasts = Array.from({ length: runs }, () => {
    const clock = new VirtualClock();
    const informed = new Set<number>();
    const tick = (): void => {
      for (let sent = 0; sent < fanout; sent += 1) receive(random.below(memberCount));
      clock.at(clock.nowMs + tickMs, tick);
    };
    const receive = (member: number): void => {
      if (informed.has(member)) return;
      informed.add(member);
      clock.at(clock.nowMs + random.between(0, tickMs), tick);
    };
    receive(0);
    while (informed.size < memberCount) clock.fireNext();
    return clock.nowMs;
  });
  return mean(lasts);
}

/** Returns the mean time for a tag change to reach every member of an otherwise idle cluster. */
function lastMs(size: number, swim: SwimKnobs): number {
  let source = "";
  let receivedMs: number[] = [];
  const { cluster } = formedCluster(size, {
    seed: 1,
    layer: "swim",
    swim: { ...swim, compress: false },
    onEvent: (name, event, nowMs) => {
      if (event.kind === "member-updated" && name !== source) receivedMs.push(nowMs);
    },
  });
  const times = Array.from({ length: RUMOURS }, (_, rumour) => {
    runUntilQuiet(cluster, swim.probeIntervalMs === 0 ? 0 : 2);
    source = senderOf(rumour, size);
    receivedMs = [];
    const startMs = cluster.nowMs;
    cluster.setTags(source, { rumour: String(rumour) });
    cluster.simulation.runUntil(() => receivedMs.length >= size - 1, {
      withinMs: 300_000,
      everyMs: 5,
    });
    return Math.max(...receivedMs) - startMs;
  });
  return mean(times);
}

/**
 * Picks the member that changes its tag in the given round of the experiment. The seed member `m0`
 * is never picked.
 */
function senderOf(round: number, size: number): string {
  return `m${1 + ((round * 7) % (size - 1))}`;
}
