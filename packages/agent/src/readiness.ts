/**
 * Whether an agent still waits for its cluster, and why.
 *
 * A member that has just started knows only itself, and `ClusterWait` of `@x/swim` says when its wait is
 * over. An agent reports this as its `Readiness`, with the evidence (`readiness-watch.ts`). What its list
 * is worth then is another question, which `list-state.ts` of `@x/services` answers.
 */
import type { MissingMember } from "@x/serf";
import type { AddressOutcome } from "@x/swim/node";

/** What an agent knows about its own list. Names and messages in it come from other machines. */
export interface Readiness {
  /** It was told of nobody else, or has met another member, or `ready_timeout` is over. */
  readonly isReady: boolean;
  /** One sentence for people while it was told where to join and has met nobody; otherwise empty. */
  readonly reason: string;
  /** By `retry_join`, `start_join`, `discover`, or members in its snapshot. */
  readonly isToldWhereToJoin: boolean;
  /** At any time since its start. */
  readonly hasMetOthers: boolean;
  /**
   * It has met nobody, and either is not ready or some address does not answer. So there may be a
   * cluster that it cannot see.
   */
  readonly isInDoubt: boolean;
  /** The last outcome at each address of `start_join`, `retry_join` and `discover`. */
  readonly joinAddresses: readonly AddressOutcome[];
  /** The members that it knew before its start, and that have neither come back nor left. */
  readonly missingMembers: readonly MissingMember[];
  /** The names of the members that do not answer, but have not failed yet. */
  readonly suspects: readonly string[];
}

/** What an agent's catalogue needs of that. */
export interface AgentKnowledge extends Pick<Readiness, "isReady" | "isInDoubt" | "reason"> {
  /** It has exchanged its state with another member, or has none to look for. Default: it is ready, and in no doubt. */
  readonly hasExchanged?: boolean | undefined;
}

/** Whether an agent answers its reader, and whether that still waits for a complete list. */
export interface AgentLink {
  /** Whether the agent answers, and the wait is over. That makes no list complete. */
  readonly isReady: boolean;
  /** Why the agent is not ready; empty if it is. */
  readonly fault: string;
  /** Whether the agent answers, ready or not. Absent: the same as `isReady`. */
  readonly isAnswering?: boolean;
  /** Why there may be a cluster that the agent cannot see, although it is ready. Absent: no such reason. */
  readonly doubt?: string;
  /** Why the list of services is not complete, and how to end that. Absent: it is complete. */
  readonly incomplete?: string;
}

/** The link that our own readers give. */
export interface ReaderLink extends AgentLink {
  readonly isAnswering: boolean;
}
