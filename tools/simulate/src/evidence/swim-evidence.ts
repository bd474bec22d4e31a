/**
 * SWIM: the load per member and the time to detect a failure do not depend on the cluster's size, news
 * spreads in O(log n), and members can join despite packet loss.
 *
 * Source: Das, Gupta, Motivala, *SWIM*, DSN 2002, §3.1 and §5.
 */
import { crash, formedCluster, mean, type EvidenceRow } from "./evidence.ts";

const SIZES = [25, 50, 100, 200, 400] as const;
const CRASHES = 12;
const PERIODS = 60;
const PERIOD_MS = 1_000;
/** SWIM as in the paper: without Lifeguard, and news only in gossip rounds. */
const PAPER = {
  awarenessMaxMultiplier: 1,
  suspicionMaxTimeoutMultiplier: 1,
  eagerGossip: false,
  repeatedPingCount: 0,
} as const;

export function* swimEvidence(): Iterable<EvidenceRow> {
  for (const size of SIZES) yield* measureSize(size);
  yield joinsUnderLoss();
}

function* measureSize(size: number): Iterable<EvidenceRow> {
  const formed = formedCluster(size, { seed: 1, layer: "swim", swim: PAPER });
  const { simulation } = formed.cluster;
  const before = simulation.traffic().datagramsSent;
  simulation.runFor(PERIODS * PERIOD_MS);
  const perPeriod = (simulation.traffic().datagramsSent - before) / size / PERIODS;

  const crashes = Array.from({ length: Math.min(CRASHES, Math.ceil(size / 3)) }, (_, index) => {
    const times = crash(formed, `m${1 + index}`);
    simulation.runFor(20_000);
    return times;
  });
  const periods = mean(crashes.map(({ suspectedMs }) => suspectedMs / PERIOD_MS));
  const spreadMs = mean(crashes.map(({ deadMs, knownMs }) => knownMs - deadMs));
  yield [
    `${size} members: datagrams sent per member and period`,
    "about 2, whatever n",
    perPeriod.toFixed(2),
  ];
  yield [
    `${size} members: periods from a crash to the first suspicion, mean of ${crashes.length}`,
    "1.58 to the failed ping (1 / (1 − 1/e)); the suspicion comes at the end of that period: up to 2.58",
    periods.toFixed(2),
  ];
  yield [
    `${size} members: from the first declaration of death until all know, mean`,
    "grows with log n",
    `${Math.round(spreadMs)} ms`,
  ];
}

function joinsUnderLoss(): EvidenceRow {
  const members = 17;
  let falseDeaths = 0;
  const held = Array.from({ length: 20 }, (_, index) => {
    const setup = {
      seed: 1 + index,
      layer: "swim",
      network: { lossRatio: 0.1 },
      onEvent: (_name: string, { kind }: { readonly kind: string }): void => {
        if (kind === "member-left") falseDeaths += 1;
      },
    } as const;
    const { cluster } = formedCluster(members, setup, 120_000);
    const { names } = cluster.simulation;
    return names.filter((name) => cluster.believedBy(name).length === members).length;
  });
  return [
    "10 % loss: of 17 joins, how many hold after two minutes (least of 20 seeds)",
    "12",
    `${Math.min(...held)}; ${falseDeaths} false deaths in all 20 runs`,
  ];
}
