/** Converts between the facts and the state of a list, and the released fields that RPC and programs have. */
import { type AgentFacts, describeListReason, type TaggedMember } from "@x/services/internal";
import type { CatalogueReader, Original } from "@x/services/node/internal";
import type { AgentKnowledge, ReaderLink } from "../../readiness.ts";

/** An `Original`, as RPC carries it. */
export interface ListVerdict {
  readonly isComplete: boolean;
  /** Complete or remembered. */
  readonly isTrusted: boolean;
  /** Whether every document that it waits for is late. */
  readonly isStalled: boolean;
}

/** @param knowledge - `undefined` for an agent that cannot say. Then the length of its list counts. */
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

/** For the server. */
export function toVerdict({ state, expectsDocument }: Original): ListVerdict {
  const [isComplete, isTrusted] = [state === "complete", state !== "unknown"];
  return { isComplete, isTrusted, isStalled: !expectsDocument };
}

/** For the client. */
export function toOriginal({ isComplete, isTrusted, isStalled }: ListVerdict): Original {
  const state = isComplete ? "complete" : isTrusted ? "remembered" : "unknown";
  return { state, expectsDocument: !isStalled };
}

/** The link of a reader whose agent answers. */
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

/** While an unknown list is making progress: resolves when that is over. */
export function starting<Member extends TaggedMember>(
  reader: CatalogueReader<Member>,
): Promise<void> | undefined {
  const isStarting = reader.state === "unknown" && (reader.expectsDocument || reader.isBusy);
  return isStarting ? reader.whenFetched(Infinity) : undefined;
}

/** While the list will be complete within about a minute whatever others do: resolves then. */
export function completing<Member extends TaggedMember>(
  reader: CatalogueReader<Member>,
): Promise<void> | undefined {
  const isOver = (): boolean =>
    !["only-itself", "no-documents"].includes(reader.status.reason ?? "");
  return isOver() ? undefined : reader.until(isOver, Infinity).then(() => undefined);
}
