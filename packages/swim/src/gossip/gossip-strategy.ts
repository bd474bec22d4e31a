/**
 * When and to whom news is sent besides the regular gossip rounds, and which of these rounds are left out.
 *
 * `dissemination.ts` sends news in rounds and on every ping and ack. That is enough for the protocol to work.
 * It tells the policy about all news, and the policy may send it sooner. There are two implementations:
 *
 * - `strategies/standard-gossip.ts` sends nothing and leaves out no round (`eagerGossip: false`);
 * - `strategies/eager-gossip.ts` sends news at once along a ring that reaches everybody (the default).
 *
 * A policy decides nothing else. It changes neither what a member believes nor how it finds failures.
 */
import type { Endpoint } from "../endpoint.ts";
import type { NewsVerdict } from "../swim-delegate.ts";
import type { Announcement } from "./gossip-queue.ts";

/** A user message of a packet, and what the layer above has said about it. */
export interface JudgedMessage {
  /** With its type byte. */
  readonly encoded: Uint8Array;
  readonly verdict: NewsVerdict;
}

/** The user messages that another member has sent us in one packet. */
export interface ReceivedPacket {
  readonly source: Endpoint;
  /** Whether they rode on a ping or an answer to one. */
  readonly isProbe: boolean;
  readonly messages: readonly JudgedMessage[];
}

/** What the core reports to a policy, and what it asks it. */
export interface GossipStrategy {
  /** There is new news about a member. */
  updateQueued(update: Announcement, nowMs: number): void;
  /** The layer above has queued `count` pieces of news that no packet has brought. */
  userBroadcastsQueued(count: number, nowMs: number): void;
  /** The layer above has judged all user messages of a packet, and has queued the new ones. */
  packetReceived(packet: ReceivedPacket, nowMs: number): void;
  /** A regular round is about to begin. @returns false to leave it out. */
  roundBegins(nowMs: number): boolean;
  /** Whether rounds, pings and acks must leave out news that was never sent, because the policy sends it. */
  readonly takesFreshBroadcasts: boolean;
  /** When many members last joined or were accused at the same time; -Infinity if never. */
  readonly lastBurstMs: number;
}
