/**
 * Compares two member configurations by simulating both on the same test network with the same
 * random seeds.
 */
import { FIGURES, isClearlyWorse, Tally, type FigureName } from "./trial-metrics.ts";
import type { Network } from "./network-definition.ts";
import { STANDARD_GOSSIP, runTrial, type Switches } from "./trial.ts";

/** One metric's value with our defaults (`ours`) and with the baseline (`other`). */
export interface Difference {
  readonly figure: FigureName;
  readonly ours: number;
  readonly other: number;
  /** How the defaults compare with the baseline. */
  readonly verdict: "better" | "alike" | "worse";
}

/** Compares our defaults with the baseline configuration `other` on every metric. */
export function compare(
  network: Network,
  other: Switches = STANDARD_GOSSIP,
): readonly Difference[] {
  const [ourTally, otherTally] = [tallyOf(network, {}), tallyOf(network, other)];
  return (Object.keys(FIGURES) as FigureName[]).map((figure) => {
    const [ours, theirs] = [FIGURES[figure].of(ourTally), FIGURES[figure].of(otherTally)];
    const isBetter = isClearlyWorse(figure, theirs, ours);
    const verdict = isClearlyWorse(figure, ours, theirs) ? "worse" : isBetter ? "better" : "alike";
    return { figure, ours, other: theirs, verdict };
  });
}

/** Returns the metrics where our defaults are worse and no documented trade-off explains it. */
export function unlisted(
  { pays }: Network,
  differences: readonly Difference[],
): readonly Difference[] {
  return differences.filter(
    ({ figure, verdict }) => verdict === "worse" && pays?.figures.includes(figure) !== true,
  );
}

function tallyOf(network: Network, switches: Switches): Tally {
  const tally = new Tally();
  for (let seed = 1; seed <= (network.seedCount ?? 2); seed += 1) {
    runTrial(network, switches, seed, tally);
  }
  return tally;
}
