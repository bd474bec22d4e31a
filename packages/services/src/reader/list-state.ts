/**
 * The one rule that says how much a list of services is worth. Every view follows it.
 *
 * - `complete`: the agent has exchanged its state with another member, or has nobody to join, and the
 *   documents of the members that were alive then have arrived or been given up.
 * - `remembered`: it is not complete, but a complete list from before the agent's start is at hand.
 * - `unknown`: neither. Such a list must not say that something does not exist.
 *
 * Being *ready* is no state: it says only that the wait for a complete list is over.
 */

/** The default of `ready_timeout`. HashiCorp's agent gets as long to find another member. */
export const DEFAULT_READY_TIMEOUT_MS = 60_000;
/** An ordinary restart of an agent is over within this time, and must cost no reload of a file. */
export const RESTART_GRACE_MS = 12_000;

/** Whether a service list is complete, remembered or unknown. */
export type ListState = "complete" | "remembered" | "unknown";

/** Why a list is not complete. */
export type ListReason = "no-members" | "no-exchange" | "only-itself" | "no-documents";

/** What a reader's agent says about itself. */
export interface AgentFacts {
  /**
   * `done` also if it has nobody to join. `only-itself` is for an agent that cannot say, such as
   * HashiCorp's: there another listed member counts as the exchange, and so does the end of the wait.
   */
  readonly exchange: "done" | "no-exchange" | "only-itself";
  readonly isReady: boolean;
  /**
   * The agent expects peers but has not reached any. If it is ready anyway, its own timeout has
   * expired, so its consumers do not wait a second time.
   */
  readonly hasReachedNoPeer: boolean;
  /** Why it has met nobody, for people; may be empty. */
  readonly reason: string;
}

/** All that the state of a list depends on. Times are monotonic milliseconds. */
export interface ListFacts {
  /** `undefined` until the agent's present process has listed its members. */
  readonly agent: AgentFacts | undefined;
  /** The documents of the members that were alive at the exchange have arrived or been given up. */
  readonly hasDocuments: boolean;
  /** A complete list from before the agent's start is at hand. */
  readonly hasMemory: boolean;
  /** When the reader began to wait; `Infinity` if it has not yet. */
  readonly startMs: number;
  /** For how long it waits. */
  readonly waitMs: number;
}

/** The state of a list, and what follows from it. */
export interface ListStatus {
  readonly state: ListState;
  /** `undefined` if it is complete. */
  readonly reason: ListReason | undefined;
  /** The wait is over. That makes no list complete. */
  readonly isReady: boolean;
  /** A better list is likely within a minute. Who writes files waits for it. */
  readonly isPending: boolean;
}

/** The state of a list at one moment. */
export function listStatus(facts: ListFacts, nowMs: number): ListStatus {
  const { agent, hasMemory, startMs, waitMs } = facts;
  const hasWaited = nowMs >= startMs + waitMs;
  const reason = reasonOf(facts, { hasWaited });
  const state = reason === undefined ? "complete" : hasMemory ? "remembered" : "unknown";
  // A reader that knows of no other members has no reason to expect any.
  const expectsNobody = reason === "only-itself" && !hasMemory;
  const isReady =
    agent?.isReady === true &&
    (reason === undefined || hasWaited || agent.hasReachedNoPeer || expectsNobody);
  const isPending =
    state === "remembered"
      ? nowMs < startMs + RESTART_GRACE_MS
      : reason === "only-itself" || reason === "no-documents";
  return { state, reason, isReady, isPending };
}

function reasonOf(
  { agent, hasDocuments }: ListFacts,
  { hasWaited }: { readonly hasWaited: boolean },
): ListReason | undefined {
  if (agent === undefined) return "no-members";
  const { exchange } = agent;
  if (exchange === "no-exchange" || (exchange === "only-itself" && !hasWaited)) return exchange;
  return hasDocuments ? undefined : "no-documents";
}

/** A reason as the end of a sentence for people. */
export function describeListReason(reason: ListReason, agent: AgentFacts | undefined): string {
  switch (reason) {
    case "no-members":
      return "the agent has not listed its members yet";
    case "no-exchange":
      return agent?.reason || "the agent has not synced its state with another member yet";
    case "only-itself":
      return "the agent lists only itself, so it may have restarted and not joined yet";
    case "no-documents":
      return "the services of some members are still being fetched or tested";
  }
}

/** The same with what the operator can do, if the reason does not end by itself. */
export function explanationOf(reason: ListReason, agent: AgentFacts | undefined): string {
  const text = describeListReason(reason, agent);
  return reason === "no-exchange"
    ? `${text}. Join the agent to a cluster. If it is meant to run alone, remove the other members from ` +
        "retry_join, start_join or discover, and run 'serf force-leave' for each missing member"
    : text;
}
