/**
 * Determines how far consumers can trust a service list.
 *
 * - `complete`: the agent has completed a push/pull or has no peers to join. In addition, the
 *   documents of all members that were alive at that point have been fetched or abandoned.
 * - `remembered`: the list is incomplete, but a complete list from before the restart is available.
 * - `unknown`: neither applies, so consumers must not conclude that a service does not exist.
 *
 * Readiness is separate from these states. It only means that the wait for a complete list has
 * ended.
 */

/**
 * The default `ready_timeout`. It is also how long consumers wait for a HashiCorp Serf agent to
 * find a peer before they assume that it runs alone.
 */
export const DEFAULT_READY_TIMEOUT_MS = 60_000;
/**
 * How long a normal agent restart is expected to take. During this time, files generated from the
 * service list should not be rewritten.
 */
export const RESTART_GRACE_MS = 12_000;

/**
 * How far a service list can be trusted. A `complete` list is in sync with the cluster. A
 * `remembered` list relies on state from before the agent restarted. An `unknown` list may lack any
 * service.
 */
export type ListState = "complete" | "remembered" | "unknown";

/** Why a list is not complete. */
type ListReason = "no-members" | "no-exchange" | "only-itself" | "no-documents";

/** The status that the local agent reports. */
export interface AgentFacts {
  /**
   * Whether the agent has completed its first push/pull. An agent with no peers to join reports
   * `done`.
   *
   * Some agents, such as HashiCorp Serf, do not report their push/pulls. For such an agent, the
   * value is `only-itself` until its member list contains another member. If the value is still
   * `only-itself` when the startup wait ends, it is treated as `done`.
   */
  readonly exchange: "done" | "no-exchange" | "only-itself";
  readonly isReady: boolean;
  /**
   * Whether the agent expects peers but has not reached any. Such an agent waits for its whole
   * `ready_timeout` before it becomes ready. Consumers then become ready immediately, instead of
   * adding their own startup wait to the agent's.
   */
  readonly hasReachedNoPeer: boolean;
  /** A human-readable explanation of why the agent has reached no peer. It may be empty. */
  readonly reason: string;
}

/** The inputs that determine the list state. Times are monotonic milliseconds. */
export interface ListFacts {
  /**
   * The agent's latest status, or `undefined` until the current agent process has sent its member
   * list.
   */
  readonly agent: AgentFacts | undefined;
  /**
   * Whether the wait for the initial service documents is over. These are the documents that were
   * missing when the first push/pull completed. Each must have arrived, been rejected or timed out,
   * unless its member is not alive.
   */
  readonly hasDocuments: boolean;
  /** Whether a complete list from before the agent started is available. */
  readonly hasMemory: boolean;
  /** When the wait for a complete list began, or `Infinity` if it has not begun. */
  readonly startMs: number;
  /** How long to wait for a complete list. */
  readonly waitMs: number;
}

/** The state and readiness of a service list. */
export interface ListStatus {
  readonly state: ListState;
  /** Why the list is incomplete, or `undefined` if it is complete. */
  readonly reason: ListReason | undefined;
  /** Whether the startup wait has ended. The list may still be incomplete. */
  readonly isReady: boolean;
  /**
   * Whether the list is likely to become more complete within a minute. If so, consumers that write
   * files from it, such as templates, should wait.
   */
  readonly isPending: boolean;
}

/** Computes the status of a service list at the given time. */
export function listStatus(facts: ListFacts, nowMs: number): ListStatus {
  const { agent, hasMemory, startMs, waitMs } = facts;
  const hasWaited = nowMs >= startMs + waitMs;
  const reason = reasonOf(facts, { hasWaited });
  const state = reason === undefined ? "complete" : hasMemory ? "remembered" : "unknown";
  // If the agent lists only itself and no earlier list is remembered, there is no sign of any peer.
  // Become ready without waiting for one.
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

/** Returns a human-readable clause that explains why a list is incomplete. */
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

/** Like `describeListReason`, but adds advice if the operator needs to act. */
export function explanationOf(reason: ListReason, agent: AgentFacts | undefined): string {
  const text = describeListReason(reason, agent);
  return reason === "no-exchange"
    ? `${text}. Join the agent to a cluster. If it is meant to run alone, remove the other members from ` +
        "retry_join, start_join or discover, and run 'serf force-leave -prune' for each missing member"
    : text;
}
