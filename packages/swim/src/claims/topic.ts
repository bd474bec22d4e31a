/** What a claim is about. The spread policy decides from this how soon others hear of it. */
import type { MemberState } from "../member.ts";
import type { Topic } from "../gossip/news-queue.ts";
import type { AliveMessage, DeadMessage, SuspectMessage } from "../wire/index.ts";

/** @param corrected - if an alive claim changes only the state of a known member: its state before. */
export function topicOf(
  claim: AliveMessage | SuspectMessage | DeadMessage,
  corrected: MemberState | undefined,
): Topic {
  if (claim.kind === "suspect") return "suspicion";
  if (claim.kind === "dead") return claim.from === claim.node ? "change" : "failure";
  if (corrected === "dead") return "failure";
  return corrected === "alive" || corrected === "suspect" ? "suspicion" : "change";
}
