/**
 * Readiness: whether an agent is still waiting to find its cluster, and why.
 *
 * A newly started member knows only itself. `@x/swim` decides when it has waited long enough for
 * other members, and `readiness-tracker.ts` reports that decision together with the join outcomes
 * that explain it. Whether the service list is complete is decided separately, by `list-state.ts`
 * in `@x/services`.
 */
import type { MissingMember } from "@x/serf";
import type { AddressOutcome } from "@x/swim/node";

/**
 * An agent's readiness, and what the agent knows about the completeness of its member list. The
 * member names and messages in this object come from other machines, so treat them as untrusted.
 */
export interface Readiness {
  /** True if the agent has no seeds, has found a peer, or has waited for `ready_timeout`. */
  readonly isReady: boolean;
  /**
   * One sentence that explains why the agent has found no peer although it has seeds. Empty if the
   * agent has found a peer or has no seeds.
   */
  readonly reason: string;
  /** Whether the agent has seeds from `retry_join`, `start_join`, `discover` or its snapshot. */
  readonly isToldWhereToJoin: boolean;
  /** Whether the agent has seen a peer at any time since startup. */
  readonly hasMetOthers: boolean;
  /**
   * Whether there may be a cluster that the agent cannot reach: it has found no peer, and either it
   * is not ready or a seed is not responding.
   */
  readonly isInDoubt: boolean;
  /** The latest join outcome for each address from `start_join`, `retry_join` and `discover`. */
  readonly joinAddresses: readonly AddressOutcome[];
  /**
   * The members that the agent knew before it restarted, and that have neither returned nor left.
   */
  readonly missingMembers: readonly MissingMember[];
  /** The names of the members that are suspected but not yet declared failed. */
  readonly suspects: readonly string[];
}

/**
 * Whether the agent expects peers but has not reached any. This is a more descriptive name for the
 * public field `isInDoubt`.
 *
 * @param readiness - `undefined` for an agent that does not report readiness, such as HashiCorp
 * Serf.
 */
export function hasReachedNoPeer(readiness: Pick<Readiness, "isInDoubt"> | undefined): boolean {
  return readiness?.isInDoubt === true;
}

/** The part of an agent's readiness that its catalogue depends on. */
export interface AgentKnowledge extends Pick<Readiness, "isReady" | "isInDoubt" | "reason"> {
  /**
   * Whether the agent has completed a push/pull, or expects no peers. Defaults to `isReady &&
   * !isInDoubt`.
   */
  readonly hasExchanged?: boolean | undefined;
}

/**
 * The state of an agent as seen by a consumer of its catalogue: whether the agent is responding,
 * and whether the consumer is still waiting for a complete service list.
 */
export interface AgentLink {
  /**
   * Whether the agent is responding and the consumer has stopped waiting for the service list. The
   * list may still be incomplete.
   */
  readonly isReady: boolean;
  /** Why the agent is not ready; empty if it is. */
  readonly fault: string;
  /** Whether the agent is responding, even if it is not ready. Defaults to `isReady`. */
  readonly isAnswering?: boolean;
  /**
   * Explains why the agent, although ready, may be partitioned from its cluster. Absent if there is
   * no sign of that.
   */
  readonly doubt?: string;
  /**
   * Explains why the service list is incomplete and how to fix that. Absent if the list is
   * complete.
   */
  readonly incomplete?: string;
}

/** An `AgentLink` in which `isAnswering` is always set. */
export interface ReaderLink extends AgentLink {
  readonly isAnswering: boolean;
}
