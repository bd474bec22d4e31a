/**
 * Repeats, with this implementation, the experiments in which the Rapid paper tested memberlist
 * under asymmetric network failures.
 *
 * Source: Suresh et al., *Stable and Consistent Membership at Scale with Rapid*, USENIX ATC 2018,
 * §7.
 */
import { injectFaults, type Fault } from "@x/simulator";
import { table } from "@x/bench/update-docs";
import type { CoreEvent, SerfKnobs } from "../cluster.ts";
import { formedCluster, mean, secondsText } from "./evidence.ts";

const MEMBERS = 200;
const SEEDS = [1, 2] as const;
const DURATION_MS = 240_000;
const SETTLED_MS = 60_000;

const FAULTY: readonly string[] = ["m10", "m60"];
const HEALTHY_COUNT = MEMBERS - FAULTY.length;
const WHOLE_RUN = { atMs: 0, forMs: DURATION_MS };
const FAULTS: Readonly<Record<string, Fault>> = {
  "inbound traffic blocked for 20 s in every 40 s": {
    ...WHOLE_RUN,
    kind: "flap",
    from: "all",
    to: FAULTY,
    isOneWay: true,
    downMs: 20_000,
    upMs: 20_000,
  },
  "80 % outbound packet loss": {
    ...WHOLE_RUN,
    kind: "impair",
    rule: { from: FAULTY, to: "all", lossRatio: 0.8 },
  },
};
const CONFIGURATIONS: Readonly<Record<string, SerfKnobs>> = {
  "without damping": { flapFailureLimit: 0 },
  "with damping (the default)": {},
};

export function rapidEvidence(): string {
  const head = [
    "fault",
    `observers that end up showing both members as failed, out of ${HEALTHY_COUNT}`,
    "failures / recoveries per observer after the first minute",
    "false positives",
    "recovery time after the fault ends",
  ];
  const rows = Object.entries(FAULTS).flatMap(([what, fault]) =>
    Object.entries(CONFIGURATIONS).map(([configuration, serf]) => [
      `${what}, ${configuration}`,
      ...meanResults(fault, serf),
    ]),
  );
  return table([head, ...rows]);
}

/** Simulates the fault once per random seed, and returns the mean results as table cells. */
function meanResults(fault: Fault, serf: SerfKnobs): readonly string[] {
  const runs = SEEDS.map((seed) => runWithFault(seed, fault, serf));
  const meanOf = (name: keyof (typeof runs)[number]): number => mean(runs.map((run) => run[name]));
  const perMember = (name: "failures" | "returns"): string =>
    (meanOf(name) / HEALTHY_COUNT).toFixed(1);
  return [
    String(meanOf("removed")),
    `${perMember("failures")} / ${perMember("returns")}`,
    String(meanOf("healthyDeaths")),
    secondsText(meanOf("healedMs"), 0),
  ];
}

function runWithFault(seed: number, fault: Fault, serf: SerfKnobs) {
  let startMs = Infinity;
  const seen = { failures: 0, returns: 0, healthyDeaths: 0 };
  const onEvent = (name: string, event: CoreEvent, nowMs: number): void => {
    const sinceMs = nowMs - startMs;
    if (sinceMs < 0 || sinceMs > DURATION_MS || FAULTY.includes(name)) return;
    if (event.kind !== "member-failed" && event.kind !== "member-join") return;
    const isFailure = event.kind === "member-failed";
    for (const member of event.members) {
      if (!FAULTY.includes(member.name)) seen.healthyDeaths += isFailure ? 1 : 0;
      else if (sinceMs > SETTLED_MS) seen[isFailure ? "failures" : "returns"] += 1;
    }
  };
  const { cluster } = formedCluster(MEMBERS, { seed, layer: "serf", serf, onEvent });
  const { simulation, views } = cluster;
  startMs = cluster.nowMs;
  injectFaults(simulation, [fault]);
  simulation.runFor(DURATION_MS - 1_000);
  const removed = simulation.names
    .filter((name) => !FAULTY.includes(name))
    .filter((name) => FAULTY.every((other) => views.of(name, other) === "dead")).length;
  simulation.runFor(1_000);
  const healedMs = simulation.runUntil(() => views.allAgree, { withinMs: 900_000, everyMs: 500 });
  return { ...seen, removed, healedMs };
}
