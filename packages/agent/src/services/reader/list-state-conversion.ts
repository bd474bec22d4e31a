/**
 * Converts between the internal list state and the released fields of the RPC protocol and the
 * public API.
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
 * @param knowledge - `undefined` if the agent does not report its readiness, in which case the
 * facts are inferred from `memberCount`.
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

/** Builds the link status for a reader whose agent is responding. */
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
 * If the list is `unknown` but still loading, returns a promise that resolves when loading ends.
 */
export function starting<Member extends TaggedMember>(
  reader: CatalogueReader<Member>,
): Promise<void> | undefined {
  const isStarting = reader.state === "unknown" && (reader.expectsDocument || reader.isBusy);
  return isStarting ? reader.whenFetched(Infinity) : undefined;
}

/**
 * If the list is incomplete for a reason that expires by itself within about a minute, returns a
 * promise that resolves when that reason has gone.
 */
export function completing<Member extends TaggedMember>(
  reader: CatalogueReader<Member>,
): Promise<void> | undefined {
  const isOver = (): boolean =>
    !["only-itself", "no-documents"].includes(reader.status.reason ?? "");
  return isOver() ? undefined : reader.until(isOver, Infinity).then(() => undefined);
}
