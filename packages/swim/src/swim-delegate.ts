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
   * The message is new, and the delegate has queued it for gossip. SWIM may also forward the packet
   * that the message arrived in. If so, SWIM calls `countAsSent` once, so that the delegate can
   * count this as one transmission of the message.
   */
  | { readonly kind: "new"; countAsSent(): void }
  /** The delegate has already seen the message. */
  | { readonly kind: "duplicate" }
  /**
   * SWIM must not forward the message immediately. The message is invalid, stale, meant only for
   * this member, or able to wait for a gossip round.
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
   * Handles a received user message, and returns a verdict: new, duplicate or not to be forwarded.
   * If this hook is present, `handleUserMessage` is not called.
   *
   * SWIM uses the verdicts to decide whether to forward the received packet, unchanged, down the
   * broadcast tree. SWIM also schedules the gossip for a new message, so do not call
   * `requestGossip` for it.
   */
  judgeUserMessage?(payload: Uint8Array, nowMs: number): NewsVerdict;
  /**
   * Lets the delegate respond to a user message received over TCP, such as a request that a peer
   * sent with `Swim.requestReliable`.
   *
   * @returns the response to send on the same connection, or `undefined` to pass the message on to
   *   `judgeUserMessage` or `handleUserMessage`.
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
   * Whether periodic gossip rounds must keep running. SWIM may otherwise skip rounds while the
   * broadcast tree is delivering events. Return true while a message is queued that anti-entropy
   * cannot recover, such as a Serf query.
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
   * Like `takeBroadcasts`, but returns only messages that neither hook has returned before. Leaving
   * out retransmissions keeps eager gossip packets small. The hook may omit some unsent messages,
   * because `takeBroadcasts` can return them later.
   *
   * @param copies - the number of transmissions to count for each returned message.
   */
  takeFreshBroadcasts?(overheadBytes: number, limitBytes: number, copies: number): Uint8Array[];
  /**
   * Returns the application state to send in a push/pull.
   *
   * @param partnerName - the name of the other member, or an empty string if only its address is
   *   known. If the other member started the push/pull, the name is `undefined`, because a request
   *   does not identify its sender.
   */
  localState?(isJoin: boolean, partnerName?: string): Uint8Array;
  /** Called with the state that the other side sent in a push/pull, unless it is empty. */
  mergeRemoteState?(state: Uint8Array, isJoin: boolean, nowMs: number): void;
  /** Called for each membership event, in order, before the event is emitted. */
  handleMemberEvent?(event: SwimEvent, nowMs: number): void;
  /** Called when a member at a different address claims a name that is already in use. */
  handleConflict?(existing: Member, other: Member, nowMs: number): void;
  /**
   * Called on both sides of a join, and of a reconnection to a lost member's address. Other
   * push/pulls and gossip do not call it, so use `vetoAlive` or a label to keep a member out.
   *
   * @returns a reason to reject it, or `undefined` to accept.
   */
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
   * Returns a user message to piggyback on an ack. It is called only for acks to members that use
   * eager gossip (`gossip/eager-peers.ts`), so HashiCorp memberlist peers never receive the
   * message. The message is left out if it does not fit in the packet.
   */
  messageForPromptMember?(nowMs: number): Uint8Array | undefined;
  /** Called with the RTT and ack payload when a direct UDP ping succeeds. */
  handlePingCompleted?(member: Member, rttMs: number, payload: Uint8Array, nowMs: number): void;
}
