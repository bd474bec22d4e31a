/**
 * Converts the list state, which says how far the catalogue can be trusted, between its internal
 * form and the fields that the RPC protocol and the public API have published.
 */
import { type AgentFacts, describeListReason, type TaggedMember } from "@x/services/internal";
import type { CatalogueReader, UpstreamStatus } from "@x/services/node/internal";
import type { AgentKnowledge, ReaderLink } from "../../readiness.ts";

/** The RPC representation of the agent's list state (`UpstreamStatus`). */
export interface ListVerdict {
  readonly isComplete: boolean;
  /** Whether the list state is `complete` or `remembered`. */
  readonly isTrusted: boolean;
  /** Whether every outstanding service document is overdue. */
  readonly isStalled: boolean;
}

/**
 * Converts the agent's readiness report to the form from which the catalogue reader derives its
 * list state.
 *
 * @param knowledge - `undefined` if the agent does not report its readiness. The agent then counts
 *   as ready, and as having synced with a peer if `memberCount` is above 1.
 */
export function agentFacts(knowledge: AgentKnowledge | undefined, memberCount = 0): AgentFacts {
  if (knowledge === undefined) {
    const exchange = memberCount > 1 ? "done" : "only-itself";
    return { exchange, isReady: true, hasReachedNoPeer: false, reason: "" };
  }
  const {
    isReady,
    isInDoubt: hasReachedNoPeer,
    reason,
    hasExchanged = isReady && !hasReachedNoPeer,
  } = knowledge;
  return { exchange: hasExchanged ? "done" : "no-exchange", isReady, hasReachedNoPeer, reason };
}

/** Encodes the list state for an RPC response. */
export function toVerdict({ state, expectsDocument }: UpstreamStatus): ListVerdict {
  const [isComplete, isTrusted] = [state === "complete", state !== "unknown"];
  return { isComplete, isTrusted, isStalled: !expectsDocument };
}

/** Decodes the list state from an RPC response. */
export function toUpstreamStatus({
  isComplete,
  isTrusted,
  isStalled,
}: ListVerdict): UpstreamStatus {
  const state = isComplete ? "complete" : isTrusted ? "remembered" : "unknown";
  return { state, expectsDocument: !isStalled };
}

/**
 * Describes whether a reader's catalogue is ready, and if not, why. It assumes that the agent is
 * responding.
 */
export function linkOf<Member extends TaggedMember>({
  status,
  agent,
  explanation,
}: CatalogueReader<Member>): ReaderLink {
  const { isReady, reason } = status;
  const fault =
    agent?.isReady === false
      ? agent.reason || "it has not found another member"
      : reason && describeListReason(reason, agent);
  return {
    isReady,
    isAnswering: true,
    fault: isReady ? "" : (fault ?? ""),
    ...(agent?.hasReachedNoPeer === true && { doubt: agent.reason }),
    ...(explanation !== "" && { incomplete: explanation }),
  };
}

/**
 * Returns a promise for the end of the initial load, if the list state is `unknown` and the
 * catalogue is still loading. Otherwise returns `undefined`.
 */
export function starting<Member extends TaggedMember>(
  reader: CatalogueReader<Member>,
): Promise<void> | undefined {
  const isStarting = reader.state === "unknown" && (reader.expectsDocument || reader.isBusy);
  return isStarting ? reader.whenFetched(Infinity) : undefined;
}

/**
 * Returns a promise if the service list is incomplete for a temporary reason: the agent knows only
 * itself, or service documents are outstanding. The promise resolves once neither reason applies,
 * which takes about a minute at most. Otherwise returns `undefined`.
 */
export function completing<Member extends TaggedMember>(
  reader: CatalogueReader<Member>,
): Promise<void> | undefined {
  const isOver = (): boolean =>
    !["only-itself", "no-documents"].includes(reader.status.reason ?? "");
  return isOver() ? undefined : reader.until(isOver, Infinity).then(() => undefined);
}
