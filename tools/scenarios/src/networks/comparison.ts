/** Compares two kinds of members in one network, with the same seeds. */
import { FIGURES, isClearlyWorse, Tally, type FigureName } from "./trial-metrics.ts";
import type { Network } from "./network-definition.ts";
import { STANDARD_GOSSIP, runTrial, type Switches } from "./trial.ts";

/** One figure of default members, and of the others. */
export interface Difference {
  readonly figure: FigureName;
  readonly ours: number;
  readonly other: number;
  /** Of the default members. */
  readonly verdict: "better" | "alike" | "worse";
}

/** @param other - the members that default ones are compared with. */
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

/** The disadvantages that are no chosen price. There should be none. */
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
