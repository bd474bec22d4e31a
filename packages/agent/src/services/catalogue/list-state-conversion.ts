/**
 * Converts the list state between its internal form and the forms used by the RPC protocol and the
 * public API. The list state says how far the catalogue can be trusted.
 */
import { type AgentFacts, describeListReason } from "@x/services/internal";
import type { TaggedMember } from "@x/services";
import type { CatalogueDriver, UpstreamStatus } from "@x/services/node/internal";
import type { ReadinessSummary, AgentLink } from "../../readiness.ts";

/** The RPC representation of the agent's list state (`UpstreamStatus`). */
export interface ListVerdict {
  readonly isComplete: boolean;
  /** Whether the list state is `complete` or `remembered`. */
  readonly isTrusted: boolean;
  /**
   * Whether the agent expects no more service documents, because any that it still lacks are
   * overdue.
   */
  readonly isStalled: boolean;
}

/**
 * Converts the readiness that an agent reports to `AgentFacts`, from which a `CatalogueDriver`
 * derives its list state.
 *
 * @param readiness - the agent's readiness, or `undefined` if the agent does not report it. Such an
 *   agent is assumed to be ready. It is also assumed to have completed a push/pull if `memberCount`
 *   is above 1.
 */
export function agentFacts(readiness: ReadinessSummary | undefined, memberCount = 0): AgentFacts {
  if (readiness === undefined) {
    const exchange = memberCount > 1 ? "done" : "only-itself";
    return { exchange, isReady: true, hasReachedNoPeer: false, reason: "" };
  }
  const {
    isReady,
    isInDoubt: hasReachedNoPeer,
    reason,
    hasExchanged = isReady && !hasReachedNoPeer,
  } = readiness;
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
 * Builds the link status of a catalogue driver: whether its catalogue is ready, and if not, why.
 * The result always says that the agent is responding, so the caller must override it if the agent
 * is not.
 */
export function linkOf<Member extends TaggedMember>({
  status,
  agent,
  explanation,
}: CatalogueDriver<Member>): AgentLink {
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
