/** Generates random operator histories. A history does not depend on how the cluster reacts to it. */
import { SeededRandom } from "@x/simulator";
import type { SwimOptionsInput } from "@x/swim";

export type ChangedOptions = Partial<SwimOptionsInput>;

const OPTION_CHANGES: readonly ChangedOptions[] = [
  {},
  { eagerGossip: false },
  { pushPullIntervalMs: 0 },
  { datagramBytes: 4_096 },
];

/** A stream of application broadcasts, which the members take turns to originate. */
export interface Load {
  readonly count: number;
  readonly perSecond: number;
  readonly bytes: number;
}

type Action =
  | { readonly kind: "broadcast"; readonly load: Load }
  /** Every member changes its metadata just before the broadcasts begin. */
  | { readonly kind: "churn"; readonly load: Load }
  /** A member crashes, and comes back with changed options. */
  | { readonly kind: "restart"; readonly durationMs: number; readonly changed: ChangedOptions }
  | { readonly kind: "partition" | "idle"; readonly durationMs: number }
  /** A separate cluster of `count` members forms and then joins. */
  | { readonly kind: "merge"; readonly count: number }
  /** A member leaves, but its process keeps running. */
  | { readonly kind: "leave" }
  /** A member that `vetoAlive` rejects joins and keeps running. */
  | { readonly kind: "rejected-join" }
  /** A member crashes, and a member of a foreign cluster later starts at its address. */
  | { readonly kind: "address-reuse" };

export type Step = Action & {
  /** Selects the member that the step affects, as a position in [0, 1) among the members. */
  readonly subject: number;
  readonly lossRatio: number;
};

export type ClusterName = "home" | "foreign";

export interface History {
  readonly seed: number;
  readonly memberCount: number;
  /** The clusters that use `vetoMerge` to stay apart from the other cluster. */
  readonly vetoing: readonly ClusterName[];
  readonly steps: readonly Step[];
}

/** Returns a history with every kind of step, in random order and with random parameters. */
export function randomHistory(seed: number): History {
  const random = new SeededRandom(seed).fork("history");
  const load = (count: number, rates: readonly number[], sizes: readonly number[]): Load => ({
    count,
    perSecond: random.pick(rates),
    bytes: random.pick(sizes),
  });
  const actions: Action[] = [
    { kind: "broadcast", load: load(40, [1, 5, 15], [16, 300, 1_000]) },
    { kind: "broadcast", load: load(300, [25, 50, 200], [16, 60]) },
    { kind: "churn", load: load(20, [5, 50], [16, 300, 1_000]) },
    {
      kind: "restart",
      durationMs: random.pick([100, 10_000, 120_000]),
      changed: new SeededRandom(seed).fork("options").pick(OPTION_CHANGES),
    },
    { kind: "partition", durationMs: random.pick([3_000, 20_000, 120_000]) },
    { kind: "idle", durationMs: random.pick([60_000, 300_000, 600_000, 3_600_000]) },
    { kind: "merge", count: 1 + random.below(4) },
    { kind: "leave" },
    { kind: "rejected-join" },
    { kind: "address-reuse" },
  ];
  const steps = actions
    .map((action) => ({ action, rank: random.unit() }))
    .toSorted((a, b) => a.rank - b.rank)
    .map(({ action }) => ({
      ...action,
      subject: random.unit(),
      lossRatio: random.pick([0, 0, 0.02, 0.1]),
    }));
  const vetoing = random.pick<ClusterName[]>([["home", "foreign"], ["home"], ["foreign"]]);
  return { seed, memberCount: 5 + random.below(8), vetoing, steps };
}
