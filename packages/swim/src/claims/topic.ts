/** What a claim is about. The spread policy decides from this how soon others hear of it. */
import type { MemberState } from "../member.ts";
import type { Topic } from "../gossip/news-queue.ts";

/** @param previous - the state of the member before this alive claim; `undefined` if it is new. */
export function topicOfAlive(previous: MemberState | undefined, isMetaChanged: boolean): Topic {
  if (previous === undefined) return "join";
  if (previous === "left") return "change";
  if (isMetaChanged) return previous === "alive" ? "update" : "change";
  return previous === "dead" ? "return" : "suspicion";
}
