/**
 * The roll call before a key rotation, in which every member reports whether it saves its keys, and
 * which members it misses. One member's list is not enough, because a member never learns of those
 * that failed before it joined.
 */
import type { RotationDoubts } from "../errors.ts";
import type { KeyReport } from "./key-storage-query.ts";
import { listOf, type RotationWording, stop, stopForUnreachable } from "./rotation-stop.ts";

/** The values of `keys` in a report. A rotation rewrites an `outdated` file. */
const SAVED = ["file", "outdated"];
const UNSAVED = ["configured", "unsaved"];

/** The rotating member's own list, and the reports by sender. HashiCorp Serf sends no report. */
export interface RollCall {
  readonly alive: readonly string[];
  readonly left: readonly string[];
  readonly reports: ReadonlyMap<string, KeyReport>;
}

/**
 * Stops the rotation if it is known to lock a member out.
 *
 * @returns the members whose safety no member can confirm.
 */
export function judgeRollCall(
  { alive, left, reports }: RollCall,
  wording: RotationWording,
): RotationDoubts {
  const storageOf = (name: string): string => reports.get(name)?.keys ?? "";
  const unsaved = alive.filter((name) => UNSAVED.includes(storageOf(name)));
  if (unsaved.length > 0) {
    const names = listOf(unsaved.map((name) => `${name} (no keyring file)`));
    stop(`a restart would lose the new key on ${names}. Restart each with a keyring file`);
  }
  // A report can be outdated: a member that has just responded is alive, whatever others believe.
  const accountedFor = new Set([...alive, ...left]);
  const gone = new Set(left);
  const failed = new Map<string, string>();
  for (const [from, report] of reports) {
    for (const name of report.left) if (!accountedFor.has(name)) gone.add(name);
    for (const name of report.failed)
      if (!accountedFor.has(name)) failed.set(name, `${name} (${from} cannot reach it)`);
  }
  // The list is complete, because the rotating member does not show these names.
  if (failed.size > 0) stopForUnreachable([...failed.values()].toSorted().join(", "), wording);
  return {
    assumeKeyring: alive.filter((name) => !SAVED.includes(storageOf(name))).toSorted(),
    assumeGone: [...gone].toSorted(),
  };
}
