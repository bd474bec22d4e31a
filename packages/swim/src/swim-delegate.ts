/**
 * Synchronous application hooks. They combine memberlist's `Delegate`, `EventDelegate`,
 * `ConflictDelegate`, `MergeDelegate`, `AliveDelegate` and `PingDelegate`.
 *
 * State changes are complete before a hook runs, so hooks may safely call back into `Swim`.
 *
 * Source: behaviour specification §11.
 */
import type { Member } from "./member.ts";
import type { SwimEvent } from "./swim-event.ts";

/** The delegate's decision on whether a user message should be forwarded. */
export type NewsVerdict =
  /**
   * The message is new, and the delegate has queued it for gossip. If SWIM forwards the received
   * packet itself, it calls `countAsSent` once, so that the delegate can count that transmission.
   */
  | { readonly kind: "new"; countAsSent(): void }
  /** The delegate has already seen the message. */
  | { readonly kind: "duplicate" }
  /**
   * The message must not be forwarded: it is invalid, stale, addressed only to this member, or can
   * wait for a gossip round.
   */
  | { readonly kind: "refused" };

/**
 * The hooks through which an application, or a higher layer such as Serf, takes part in the
 * protocol. Sharing state takes four hooks: `handleUserMessage`, `takeBroadcasts`, `localState` and
 * `mergeRemoteState`.
 *
 * If a hook throws, the error is reported as `hook-failed` and the member keeps running. An
 * exception in `vetoMerge` or `vetoAlive` counts as a veto.
 */
export interface SwimDelegate {
  /**
   * Makes errors in hooks fatal. Set by this project's delegates, where any error is a bug.
   *
   * @internal
   */
  readonly isTrusted?: boolean;
  /** Called for each user message received over UDP or TCP. */
  handleUserMessage?(payload: Uint8Array, nowMs: number): void;
  /**
   * If present, called instead of `handleUserMessage`, and returns whether the message is new, a
   * duplicate or not to be forwarded. The verdict lets SWIM forward a gossip packet unchanged, and
   * only to this member's part of the broadcast tree. SWIM schedules the gossip for a new message,
   * so do not call `requestGossip` for it.
   */
  judgeUserMessage?(payload: Uint8Array, nowMs: number): NewsVerdict;
  /**
   * Called before the other hooks for a user message received over TCP (`Swim.askReliable`).
   *
   * @returns a reply to send on the same connection, or `undefined` to process the message
   *   normally.
   * @internal
   */
  replyToUserMessage?(payload: Uint8Array, nowMs: number): Uint8Array | undefined;
  /**
   * Lets the delegate cheaply drop a duplicate before it is decoded. Called for each user message
   * in a compound packet. The message occupies the range [`start`, `end`) of `packet`.
   *
   * @returns true to drop the message as a duplicate, without handling, forwarding or emitting it.
   */
  skipsUserMessage?(packet: Uint8Array, start: number, end: number): boolean;
  /**
   * Returns broadcasts to add to an outgoing packet. Their total size, including `overheadBytes`
   * per message, must not exceed `limitBytes`. Messages that do not fit are dropped and reported.
   */
  takeBroadcasts?(overheadBytes: number, limitBytes: number): Uint8Array[];
  /**
   * Whether `takeBroadcasts` has anything to return. If you implement this hook, gossip rounds stop
   * while there is nothing to send, and you must call `swim.requestGossip()` after queuing a
   * broadcast to restart them. Without this hook, rounds run continuously.
   */
  hasBroadcasts?(): boolean;
  /**
   * Whether the delegate has queued a message that anti-entropy cannot recover if gossip misses a
   * member. If so, periodic gossip rounds run even while the broadcast tree is delivering events.
   *
   * @internal
   */
  needsRounds?(): boolean;
  /**
   * Whether the delegate has a queued broadcast that has never been sent. If so, eager gossip sends
   * another packet.
   */
  hasFreshBroadcasts?(): boolean;
  /**
   * Like `takeBroadcasts`, but returns only messages that neither this hook nor `takeBroadcasts`
   * has returned before, which keeps eager gossip packets small. It need not return all of them,
   * because `takeBroadcasts` can send the rest.
   *
   * @param copies - the number of transmissions to count for each returned message.
   */
  takeFreshBroadcasts?(overheadBytes: number, limitBytes: number, copies: number): Uint8Array[];
  /**
   * Returns the application state to send in a push/pull.
   *
   * @param partnerName - the peer's name, or an empty string if only its address is known. It is
   *   `undefined` when responding, because requests do not identify their sender.
   */
  localState?(isJoin: boolean, partnerName?: string): Uint8Array;
  /** Called with the state that the other side sent in a push/pull, unless it is empty. */
  mergeRemoteState?(state: Uint8Array, isJoin: boolean, nowMs: number): void;
  /** Called for each membership event, in order, before the event is emitted. */
  handleMemberEvent?(event: SwimEvent, nowMs: number): void;
  /** Called when a member at a different address claims a name that is already in use. */
  handleConflict?(existing: Member, other: Member, nowMs: number): void;
  /** Called on both sides of a join. @returns a reason to reject it, or `undefined` to accept. */
  vetoMerge?(members: readonly Member[]): string | undefined;
  /**
   * Called for every alive message that could change the table.
   *
   * Deviation: memberlist also lets the hook veto the local member's own announcement, which leaves
   * the member missing from its own table.
   *
   * @returns a reason to ignore the message, or `undefined` to accept it.
   */
  vetoAlive?(member: Member): string | undefined;
  /** Returns the payload to attach to the ack of a direct UDP ping. */
  ackPayload?(): Uint8Array | undefined;
  /**
   * Returns a user message to piggyback on the ack to a member that uses eager gossip
   * (`gossip/eager-peers.ts`). It is never sent to HashiCorp memberlist peers, and is omitted if
   * it does not fit in the packet.
   */
  messageForPromptMember?(nowMs: number): Uint8Array | undefined;
  /** Called with the RTT and ack payload when a direct UDP ping succeeds. */
  handlePingCompleted?(member: Member, rttMs: number, payload: Uint8Array, nowMs: number): void;
}
