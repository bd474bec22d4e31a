/**
 * Synchronous hooks of the layer above.
 *
 * The core finishes a change of its state before it calls a hook. So a hook may call the core.
 *
 * Source: behaviour specification §11.
 */
import type { Member } from "./member.ts";
import type { SwimEvent } from "./swim-event.ts";

/** The delegate's decision on whether a user message should be forwarded. */
export type NewsVerdict =
  /**
   * The delegate has queued the message for gossip. If SWIM forwards the packet, it calls
   * `countAsSent` once.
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
 * A hook that throws is reported as `hook-failed`, and the member goes on without its answer. A veto that throws
 * refuses.
 */
export interface SwimDelegate {
  /** The hooks are ours. An error in one is a bug, after which the member must not go on. @internal */
  readonly isTrusted?: boolean;
  /** Each user message, from a datagram or a stream. */
  handleUserMessage?(payload: Uint8Array, nowMs: number): void;
  /**
   * Called instead of `handleUserMessage`. The verdict lets SWIM forward a gossip packet unchanged,
   * and only to the members that the sender delegated to this member. Do not call `requestGossip`
   * for a new message.
   */
  judgeUserMessage?(payload: Uint8Array, nowMs: number): NewsVerdict;
  /**
   * Called first for a user message that has come over TCP (`Swim.askReliable`).
   *
   * @returns the reply, which goes back on the same connection; `undefined` to have the message handled as any other.
   * @internal
   */
  replyToUserMessage?(payload: Uint8Array, nowMs: number): Uint8Array | undefined;
  /**
   * Called for each user message in a compound packet. The message occupies the range [`start`,
   * `end`) of `packet`.
   *
   * @returns true if it repeats an earlier one. Then it is neither handled, forwarded nor emitted.
   */
  skipsUserMessage?(packet: Uint8Array, start: number, end: number): boolean;
  /**
   * Called when a packet has room left. The sum of (length + `overheadBytes`) of all returned messages must
   * not exceed `limitBytes`. Messages that do not fit are dropped and reported.
   */
  takeBroadcasts?(overheadBytes: number, limitBytes: number): Uint8Array[];
  /**
   * Whether `takeBroadcasts` would return anything. If this hook exists, gossip rounds stop while there is
   * nothing to send; then call `swim.requestGossip()` when there is something again. Without it they never stop.
   */
  hasBroadcasts?(): boolean;
  /** Whether a message waits that nothing repairs if the ring has missed a member. No round is skipped then. @internal */
  needsRounds?(): boolean;
  /** Whether there is a message that `takeBroadcasts` has never returned. Then one more packet is sent. */
  hasFreshBroadcasts?(): boolean;
  /**
   * Like `takeBroadcasts`, but returns only messages that neither hook has returned before, which
   * keeps eager gossip packets small. It may leave some messages for `takeBroadcasts`.
   *
   * @param copies - each returned message counts as sent this often.
   */
  takeFreshBroadcasts?(overheadBytes: number, limitBytes: number, copies: number): Uint8Array[];
  /**
   * State to send in a push/pull.
   *
   * @param partnerName - whom this member asks: empty if it knows only an address. Absent in an answer, since a
   *   request does not name its sender.
   */
  localState?(isJoin: boolean, partnerName?: string): Uint8Array;
  /** Called with the state that the other side sent in a push/pull, unless it is empty. */
  mergeRemoteState?(state: Uint8Array, isJoin: boolean, nowMs: number): void;
  /** Every event, before it is emitted, in order. */
  handleMemberEvent?(event: SwimEvent, nowMs: number): void;
  /** A member at another address has announced a name that is taken. */
  handleConflict?(existing: Member, other: Member, nowMs: number): void;
  /** Called on both sides of a join. @returns a reason to refuse the exchange, or `undefined`. */
  vetoMerge?(members: readonly Member[]): string | undefined;
  /**
   * Called for every alive message that could change the table. @returns a reason to ignore it. Deviation:
   * the reference also asks about its own announcement, and may then miss itself.
   */
  vetoAlive?(member: Member): string | undefined;
  /** Bytes to send with the ack of each direct UDP ping. */
  ackPayload?(): Uint8Array | undefined;
  /**
   * Returns a user message to piggyback on the ack to a member that uses eager gossip
   * (`gossip/eager-peers.ts`). It is never sent to HashiCorp memberlist peers, and is omitted if
   * it does not fit in the packet.
   */
  messageForPromptMember?(nowMs: number): Uint8Array | undefined;
  /** A direct UDP ping was answered. */
  handlePingCompleted?(member: Member, rttMs: number, payload: Uint8Array, nowMs: number): void;
}
