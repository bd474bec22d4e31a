/**
 * Whether an agent still waits for its cluster, and why.
 *
 * A member that has just started knows only itself, and `ClusterWait` of `@x/swim` says when its wait is
 * over. An agent reports this as its `Readiness`, with the evidence (`readiness-tracker.ts`). What its list
 * is worth then is another question, which `list-state.ts` of `@x/services` answers.
 */
import type { MissingMember } from "@x/serf";
import type { AddressOutcome } from "@x/swim/node";

/**
 * An agent's readiness, and what it knows about the completeness of its member list. Names and
 * messages in it come from other machines.
 */
export interface Readiness {
  /** True if the agent has no seeds, has found a peer, or has waited for `ready_timeout`. */
  readonly isReady: boolean;
  /**
   * A one-sentence explanation while the agent has seeds but has found no peer. Empty otherwise.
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
  /** The last outcome at each address of `start_join`, `retry_join` and `discover`. */
  readonly joinAddresses: readonly AddressOutcome[];
  /**
   * The members that the agent knew before it restarted, and that have neither returned nor left.
   */
  readonly missingMembers: readonly MissingMember[];
  /** The names of the members that do not answer, but have not failed yet. */
  readonly suspects: readonly string[];
}

/**
 * Whether the agent expects peers but has not reached any. The released field for this is `isInDoubt`.
 *
 * @param readiness - `undefined` for an agent that does not report readiness, such as HashiCorp Serf.
 */
export function hasReachedNoPeer(readiness: Pick<Readiness, "isInDoubt"> | undefined): boolean {
  return readiness?.isInDoubt === true;
}

/** What an agent's catalogue needs of that. */
export interface AgentKnowledge extends Pick<Readiness, "isReady" | "isInDoubt" | "reason"> {
  /** It has exchanged its state with another member, or has none to look for. Default: it is ready, and in no doubt. */
  readonly hasExchanged?: boolean | undefined;
}

/**
 * Whether an agent is responding to a consumer, and whether the consumer is still waiting for a
 * complete list.
 */
export interface AgentLink {
  /**
   * Whether the agent is responding and the wait has ended. This does not imply that the list is
   * complete.
   */
  readonly isReady: boolean;
  /** Why the agent is not ready; empty if it is. */
  readonly fault: string;
  /** Whether the agent answers, ready or not. Absent: the same as `isReady`. */
  readonly isAnswering?: boolean;
  /** Why there may be a cluster that the agent cannot see, although it is ready. Absent: no such reason. */
  readonly doubt?: string;
  /**
   * Explains why the service list is incomplete and how to fix that. Absent if the list is
   * complete.
   */
  readonly incomplete?: string;
}

/** The link that our own readers give. */
export interface ReaderLink extends AgentLink {
  readonly isAnswering: boolean;
}
