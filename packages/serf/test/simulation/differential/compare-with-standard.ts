/**
 * Differential testing: runs one history with our defaults and with standard gossip, and compares
 * what the applications see. `DEVIATIONS.md` lists the accepted differences.
 */
import { drawHistory, type History } from "./operator-history.ts";
import { HistoryRun } from "./run-history.ts";

/** A defect counts only if standard gossip avoids it in this many runs, and so not by luck. */
const STANDARD_RUN_COUNT = 4;

/** Lists the defects that only our defaults show in the history of this seed. */
export function regressionsOf(seed: number): readonly string[] {
  const history = drawHistory(seed);
  let defects = [...defectsOf(history, new HistoryRun(history, seed, true))];
  for (let round = 0; round < STANDARD_RUN_COUNT && defects.length > 0; round += 1) {
    const shared = new Set(defectsOf(history, new HistoryRun(history, seed + round, false)));
    defects = defects.filter((defect) => !shared.has(defect));
  }
  return defects;
}

/** Throws an error that lists the regressions and the history, if there are any. */
export function assertNeverWorse(seed: number): void {
  const regressions = regressionsOf(seed);
  if (regressions.length === 0) return;
  const steps = drawHistory(seed).steps.map((step, index) => `${index} ${JSON.stringify(step)}`);
  throw new Error([`worse than standard gossip: ${regressions.join("; ")}`, ...steps].join("\n"));
}

function* defectsOf({ steps }: History, { cluster, expectations }: HistoryRun): Iterable<string> {
  const isCoalesced = (version: string): boolean => {
    const step = steps[Number(version)];
    return step?.kind === "deploy" && step.coalesce;
  };
  const times = new Map(
    cluster.names
      .flatMap((name) => cluster.deliveries(name))
      .map((one) => [one.version, one.lamportTime]),
  );
  const supersedes = (newer: string, older: string): boolean =>
    isCoalesced(newer) === isCoalesced(older) &&
    (times.get(newer) ?? 0n) > (times.get(older) ?? 0n);

  for (const [name, { owed, scattered, wantsHistory }] of expectations) {
    const ran = cluster.deliveries(name).map(({ version }) => version);
    const missed = [...owed].filter((version) => !ran.includes(version));
    for (const version of missed) {
      const isReplaced = isCoalesced(version) && ran.some((other) => supersedes(other, version));
      if (!isReplaced) yield `${name} misses ${version}`;
    }
    for (const [index, version] of ran.entries()) {
      const earlier = ran.slice(0, index);
      if (earlier.includes(version)) yield `${name} repeats ${version}`;
      if (!owed.has(version)) {
        if (!wantsHistory) yield `${name} runs ${version} from before its join`;
      } else if (!scattered.has(version)) {
        const isOvertaken = earlier.some(
          (other) =>
            Number(other) > Number(version) && !scattered.has(other) && supersedes(other, version),
        );
        if (isOvertaken) yield `${name} runs ${version} after a newer event`;
      }
    }
    if (missed.length === 0 && cluster.lostCount(name) > 0) yield `${name} reports a false loss`;
    for (const peer of cluster.names)
      if (cluster.status(name, peer) !== "alive") yield `${name} does not list ${peer} as alive`;
  }
}
