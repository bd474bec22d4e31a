/**
 * Checks the claims of the SWIM paper: per-member load and failure detection time are independent
 * of cluster size, updates spread in O(log n) time, and joins succeed despite packet loss.
 *
 * Source: Das, Gupta, Motivala, *SWIM*, DSN 2002, §3.1 and §5.
 */
import { table } from "@x/bench/update-docs";
import { crash, formedCluster, mean, runUntilQuiet } from "./evidence.ts";

const SIZES = [25, 50, 100, 200, 400] as const;
const CRASHES = 12;
const PERIODS = 60;
const PERIOD_MS = 1_000;
/** Approximates the paper's SWIM by disabling Lifeguard, eager gossip and ping retransmission. */
const PAPER = {
  awarenessMaxMultiplier: 1,
  suspicionMaxTimeoutMultiplier: 1,
  eagerGossip: false,
  repeatedPingCount: 0,
} as const;

export function swimEvidence(): string {
  const head = [
    "members",
    "datagrams per member per period",
    "periods from a crash to the first suspicion",
    "time for the dead message to reach all members",
  ];
  const paper = ["in the paper", "about 2 at every size", "1.58 at every size", "grows with log n"];
  return `${table([head, ...SIZES.map(measureSize), paper])}\n\n${joinsUnderLoss()}`;
}

function measureSize(size: number): readonly string[] {
  const formed = formedCluster(size, { seed: 1, layer: "swim", swim: PAPER }, 0);
  runUntilQuiet(formed.cluster);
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
  return [String(size), perPeriod.toFixed(2), periods.toFixed(2), `${Math.round(spreadMs)} ms`];
}

function joinsUnderLoss(): string {
  const members = 17;
  let falseDeaths = 0;
  const clusterSizes = Array.from({ length: 20 }, (_, index) => {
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
  return table([
    [
      `${members} members, two minutes after joining with 10 % loss`,
      "in the paper",
      "ours, 20 seeds",
    ],
    ["cluster size in the worst run", "12", String(Math.min(...clusterSizes))],
    ["false positives across all runs", "", String(falseDeaths)],
  ]);
}
