/**
 * Converts the list state between its internal form and the forms used by the RPC protocol and the
 * public API. The list state says how far the catalogue can be trusted.
 */
import { type AgentFacts, describeListReason } from "@x/services/internal";
import type { TaggedMember } from "@x/services";
import type { CatalogueReader, UpstreamStatus } from "@x/services/node/internal";
import type { AgentKnowledge, ReaderLink } from "../../readiness.ts";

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
 * Converts the readiness that an agent reports to `AgentFacts`, from which a `CatalogueReader`
 * derives its list state.
 *
 * @param knowledge - the agent's readiness, or `undefined` if the agent does not report it. Such an
 *   agent is assumed to be ready. It is also assumed to have completed a push/pull if `memberCount`
 *   is above 1.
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
 * Builds the link status of a catalogue reader: whether its catalogue is ready, and if not, why.
 * The result always says that the agent is responding, so the caller must override it if the agent
 * is not.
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
 * Returns a promise that resolves when the catalogue's initial load ends. Returns `undefined` if
 * there is no need to wait, because nothing is loading or the list state is already `remembered` or
 * `complete`.
 */
export function whenLoaded<Member extends TaggedMember>(
  reader: CatalogueReader<Member>,
): Promise<void> | undefined {
  const isStarting = reader.state === "unknown" && (reader.expectsDocument || reader.isBusy);
  return isStarting ? reader.whenFetched(Infinity) : undefined;
}

/**
 * Returns a promise that resolves when the service list is no longer temporarily incomplete, which
 * takes about a minute at most. The list is temporarily incomplete while the agent knows only
 * itself, or while service documents are outstanding. Returns `undefined` if neither is the case.
 */
export function whenSettled<Member extends TaggedMember>(
  reader: CatalogueReader<Member>,
): Promise<void> | undefined {
  const isOver = (): boolean =>
    !["only-itself", "no-documents"].includes(reader.status.reason ?? "");
  return isOver() ? undefined : reader.until(isOver, Infinity).then(() => undefined);
}
