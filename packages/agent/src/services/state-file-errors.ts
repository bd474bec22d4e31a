/** What is wrong with the files that keep an agent's services, as keys of its statistics. */
import type { Tags } from "@x/serf";

/** A file that the agent could not use gets this ending. */
export const QUARANTINE_SUFFIX = ".damaged";

const UNWRITTEN = "unwritten_file:";
const SET_ASIDE = "damaged_file:";
const BROKEN = "broken_file:";
const RELOAD_FAILED_AT = "reload_failed_at";

/** The faults of one agent. */
export interface StateFileErrors {
  /** Files whose last write has failed, with the system's words. */
  readonly unwritten: readonly { readonly path: string; readonly fault: string }[];
  /** The paths of files that were set aside, and are still there. */
  readonly setAside: readonly string[];
  /** The paths of configuration files whose services or checks the start has left out. */
  readonly broken?: readonly string[];
  /**
   * The time of the last reload, if it failed. The errors are omitted because they may quote the
   * configuration, and every token can read the statistics.
   */
  readonly reloadFailedAt?: string | undefined;
}

/** Keys for the group `agent`; none if nothing is wrong. */
export function stateFileErrorStats({
  unwritten = [],
  setAside = [],
  broken = [],
  reloadFailedAt,
}: Partial<StateFileErrors>): Tags {
  return Object.fromEntries([
    ...unwritten.map(({ path, fault }) => [UNWRITTEN + path, fault]),
    ...setAside.map((path) => [SET_ASIDE + path, "set aside"]),
    ...broken.map((path) => [BROKEN + path, "left out"]),
    ...(reloadFailedAt === undefined ? [] : [[RELOAD_FAILED_AT, reloadFailedAt]]),
  ]);
}

/** The reverse of `fileFaultStats`. */
export function readStateFileErrors(stats: Tags): StateFileErrors {
  const having = (start: string): StateFileErrors["unwritten"] =>
    Object.entries(stats).flatMap(([key, fault]) =>
      key.startsWith(start) ? { path: key.slice(start.length), fault } : [],
    );
  const pathsOf = (start: string): readonly string[] => having(start).map(({ path }) => path);
  return {
    unwritten: having(UNWRITTEN),
    setAside: pathsOf(SET_ASIDE),
    broken: pathsOf(BROKEN),
    reloadFailedAt: stats[RELOAD_FAILED_AT],
  };
}
