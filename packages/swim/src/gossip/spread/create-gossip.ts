/** Creates the gossip of one member, with the spread policy that its options ask for. */
import type { CoreContext } from "../../core-context.ts";
import { Dissemination } from "../dissemination.ts";
import { NewsQueue } from "../news-queue.ts";
import { PacketSender } from "../packet-sender.ts";
import { PromptMembers } from "../prompt-members.ts";
import { FastSpread } from "./fast-spread.ts";
import { PlainSpread } from "./plain-spread.ts";

/** @param catchUp - called when all members should catch up (`missed-news.ts`). */
export function createGossip(
  context: CoreContext,
  catchUp: (nowMs: number) => void,
): Dissemination {
  const news = new NewsQueue(context);
  const sender = new PacketSender(context);
  const prompt = new PromptMembers(context);
  const spread = prompt.isSelf
    ? new FastSpread(context, { news, sender, prompt }, catchUp)
    : new PlainSpread();
  return new Dissemination(context, { news, sender, prompt, spread });
}
