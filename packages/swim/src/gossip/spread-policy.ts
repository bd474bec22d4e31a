/**
 * When and to whom news is sent besides the regular gossip rounds.
 *
 * Plain SWIM sends news in gossip rounds and on every ping and ack (`dissemination.ts`). That is enough for
 * the protocol to work. Everything that makes news faster, or saves packets, is behind this interface. There
 * are two implementations:
 *
 * - `spread/plain-spread.ts` does nothing: news spreads as in the reference (`eagerGossip: false`);
 * - `spread/fast-spread.ts` sends news at once along a ring that reaches everybody (the default).
 *
 * Rows are row numbers of the member table. They are valid only during the call.
 */
import type { Endpoint } from "../endpoint.ts";
import type { Announcement } from "./news-queue.ts";
import type { PushPullMessage } from "../wire/index.ts";

/** Why a state was received. `served`: the other member asked for the exchange. Otherwise we did. */
export type StatePurpose = "join" | "catch-up" | "regular" | "served";

/** News of the layer above, as another member has sent it to us in one packet. */
export interface ReceivedNews {
  readonly source: Endpoint;
  /** Encoded user messages, with their type bytes. Some may be old. */
  readonly messages: readonly Uint8Array[];
  /** Whether they rode on a ping or an answer to one. */
  readonly isProbe: boolean;
  readonly atMs: number;
}

/** What the core reports to a policy, and what it asks it. */
export interface SpreadPolicy {
  /** There is new news about a member. */
  newsQueued(news: Announcement, nowMs: number): void;
  /**
   * There is new news of the layer above.
   *
   * @param received - the packet that brought it; `undefined` if it is our own.
   * @param count - how many pieces it is.
   */
  userNewsQueued(received: ReceivedNews | undefined, count: number, nowMs: number): void;
  /** A packet has brought only messages that the layer above knew. */
  userNewsRepeated(received: ReceivedNews): void;
  /** The layer above has news that only regular rounds, pings and acks are to send. */
  slowNewsQueued(nowMs: number): void;
  /** Until when the waiting news needs no regular round; a time in the past if it needs one. */
  roundsRestUntilMs(nowMs: number): number;
  /** A regular round is about to begin. @returns false to skip it. */
  roundBegins(nowMs: number): boolean;
  /** Whether rounds, pings and acks must leave out news that was never sent, because the policy sends it. */
  readonly takesFreshNews: boolean;

  /** Whether all others know what is in this state, so that we need not forward it. */
  isOldNews(state: PushPullMessage, purpose: StatePurpose): boolean;
  /** The member of this row has joined through us. */
  joinServed(row: number, nowMs: number): void;
  /** We have joined another member. Its state is not merged yet. */
  joinAnswered(nowMs: number): void;
  /** When many members last joined or left at the same time; -Infinity if never. */
  readonly manyChangesMs: number;

  /** Added to the sequence numbers of our pings; see `spread/prompt-members.ts`. */
  readonly pingMark: number;
  /** The member of this row sent us a ping. */
  pingReceived(row: number, sequenceNumber: number, nowMs: number): void;
  /** One of our pings got no answer in time, although its target lives. */
  pingMissed(nowMs: number): void;
  /** Whether all live members are known to forward news at once. O(n). */
  readonly isEveryonePrompt: boolean;
}
