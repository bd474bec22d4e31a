/** Runs one attempt at a step of a key rotation, and interprets its outcome. */
import { SerfError } from "../errors.ts";
import type { KeyCluster, Keyed } from "./key-cluster.ts";
import type { KeyOperation } from "./key-responder.ts";
import { NO_RESPONSE } from "./key-tally.ts";

/** The outcome of one attempt at a key operation. */
export interface Attempt {
  readonly memberCount: number;
  readonly responseCount: number;
  readonly error: string | undefined;
  /** How many of the members that responded hold each key. Only `list` fills this in. */
  readonly keys: ReadonlyMap<string, number>;
  /** The members that are known not to have responded. */
  readonly silent: ReadonlySet<string>;
  readonly isRejected: boolean;
  /** Each member that is known to have rejected the operation, as `name (reason)`. */
  readonly rejections: readonly string[];
  /**
   * Whether every member has either responded or is in `silent`. HashiCorp Serf does not name silent
   * members, so only its complete outcomes confirm anyone.
   */
  readonly isAccountedFor: boolean;
}

/**
 * @param aliveCount - the number of members that must confirm the step.
 * @throws {SerfError} `rotation-stopped` if the agent denies access to the keys.
 */
export async function runAttempt(
  cluster: KeyCluster,
  operation: KeyOperation,
  key: string,
  aliveCount: number,
): Promise<Attempt> {
  const outcome = await cluster.run(operation, key);
  const { memberCount, responseCount, errorCount, error } = outcome;
  // An agent that denies access to the keys queries no member, and its error says why.
  if (memberCount === 0 && error !== undefined) throw new SerfError("rotation-stopped", error);
  const silent = new Set<string>();
  const rejections: string[] = [];
  for (const [name, text] of mapOf(outcome.messages)) {
    // A notice is as bad as an error: it means that the member has truncated its list of keys.
    if (text === NO_RESPONSE) silent.add(name);
    else rejections.push(`${name} (${text})`);
  }
  return {
    memberCount,
    responseCount,
    error,
    keys: mapOf(outcome.keys),
    silent,
    isRejected: errorCount > 0 || rejections.length > 0,
    rejections,
    isAccountedFor: memberCount === aliveCount && responseCount + silent.size >= memberCount,
  };
}

function mapOf<Value>(values: Keyed<Value>): ReadonlyMap<string, Value> {
  return Symbol.iterator in values ? values : new Map(Object.entries(values));
}
