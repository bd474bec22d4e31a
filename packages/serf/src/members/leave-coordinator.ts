/**
 * Leaving the cluster: hand over own events, record the leave, announce it, leave SWIM, wait until the news has spread, stop.
 * Also force-leaves.
 *
 * Source: Serf specification §5.4, §6.3.
 */
import { argumentKinds, checkArgument } from "../core/arguments.ts";
import { SerfError } from "../errors.ts";
import type { UserEvents } from "../events/user-event.ts";
import { handOffEvents } from "./event-handoff.ts";
import type { Membership } from "./membership.ts";
import type { SerfContext } from "../serf-context.ts";

/**
 * Time for the leave intent before SWIM announces the departure, in gossip intervals. Members of
 * the reference pass it on at their next round, and would report a failure without it. Ours need no
 * such wait.
 */
const INTENT_HEAD_START_INTERVALS = 2.25;

/** Called when news was sent often enough, or not in time. */
export type AnnouncementSettled = (outcome: { readonly timedOut: boolean }) => void;

/** Receives the number of own events that no other member is known to have when this one leaves; never 0. */
export type UnsentListener = (count: number) => void;

/** The graceful leave of this member, and force-leaves of others. */
export class LeaveCoordinator {
  readonly #context: SerfContext;
  readonly #membership: Membership;
  readonly #events: UserEvents;
  #leaveSettled: (() => void) | undefined;

  constructor(context: SerfContext, membership: Membership, events: UserEvents) {
    this.#context = context;
    this.#membership = membership;
    this.#events = events;
  }

  /**
   * Once started, a leave always succeeds: if its news could not be sent, that is reported. @throws
   * {SerfError} `leave-in-progress`, or `not-alive` after shutdown.
   */
  leave(nowMs: number, settled: () => void, onUnsent?: UnsentListener): void {
    const { state } = this.#context;
    if (state === "left") return settled();
    if (state === "shutdown") throw new SerfError("not-alive", "Leave called after Shutdown");
    if (this.#leaveSettled !== undefined) {
      throw new SerfError("leave-in-progress", "Leave already in progress");
    }
    this.#leaveSettled = settled;
    // Until then the member is alive, so that a first join can still succeed.
    handOffEvents(this.#context, this.#events, nowMs, (unsentCount) => {
      if (unsentCount > 0) onUnsent?.(unsentCount);
      this.#context.state = "leaving";
      this.#persistLeave(this.#context.nowMs, () => this.#announceLeave(this.#context.nowMs));
    });
  }

  /** An unknown name is no error: the intent is sent as well. @throws {SerfError} `not-alive`. */
  forceLeave(
    node: string,
    options: { readonly prune: boolean },
    nowMs: number,
    settled: AnnouncementSettled,
  ): void {
    if (this.#context.state === "shutdown") {
      throw new SerfError("not-alive", "cannot force-leave after shutdown: start a new member");
    }
    checkArgument("member name", node, argumentKinds.text);
    const message = this.#membership.issueLeave(node, options.prune, nowMs);
    const { prune } = options;
    this.#announce({ node, prune }, message, nowMs, (timedOut) => settled({ timedOut }));
  }

  /** On shutdown: callers that wait for the leave are released. */
  abandon(): void {
    const settled = this.#leaveSettled;
    this.#leaveSettled = undefined;
    settled?.();
  }

  /** Recorded, then announced: a member killed in between must not rejoin after its restart. */
  #persistLeave(nowMs: number, recorded: () => void): void {
    const { snapshot, timers, options } = this.#context;
    if (snapshot === undefined) return recorded();
    const written = timers.waitFor(nowMs + options.broadcastTimeoutMs, (timedOut) => {
      if (timedOut) this.#context.report({ kind: "leave-timed-out", stage: "snapshot" });
      if (this.#context.state === "leaving") recorded();
    });
    snapshot.recordLeave(written);
  }

  #announceLeave(nowMs: number): void {
    const { name } = this.#context;
    const message = this.#membership.issueLeave(name, false, nowMs);
    const { eagerGossip, gossipIntervalMs } = this.#context.options.swim;
    this.#announce({ node: name, prune: false }, message, nowMs, (timedOut) => {
      if (timedOut) this.#context.report({ kind: "leave-timed-out", stage: "intent" });
      if (!eagerGossip || this.#context.queues.isAlone) this.#leaveSwim();
    });
    if (!eagerGossip || this.#context.queues.isAlone) return;
    // Deviation: the reference waits until the intent has used up its transmissions. With eager
    // gossip the intent goes out at once, and only members that send in rounds need time.
    const headStartMs = this.#context.swim.isEveryonePrompt
      ? 0
      : gossipIntervalMs * INTENT_HEAD_START_INTERVALS;
    const farewellMs = nowMs + headStartMs;
    this.#context.timers.set(farewellMs, () => this.#leaveSwim());
  }

  #announce(
    intent: { readonly node: string; readonly prune: boolean },
    message: Uint8Array,
    nowMs: number,
    announced: (timedOut: boolean) => void,
  ): void {
    const { timers, options, queues } = this.#context;
    const finished = timers.waitFor(nowMs + options.broadcastTimeoutMs, announced);
    queues.queueUrgent(intent, message, finished);
  }

  #leaveSwim(): void {
    const { swim, options, nowMs } = this.#context;
    if (this.#context.state !== "leaving") return;
    const { eagerGossip } = options.swim;
    const linger = (): void => {
      const lingerUntilMs = this.#context.nowMs + options.leavePropagateDelayMs;
      this.#context.timers.set(lingerUntilMs, () => this.#finish());
    };
    swim.leave({ timeoutMs: options.broadcastTimeoutMs }, nowMs, ({ timedOut }) => {
      if (timedOut) this.#context.report({ kind: "leave-timed-out", stage: "membership" });
      if (!eagerGossip) linger();
    });
    // The news went along the ring at once, and the members that have it pass it on without us.
    if (eagerGossip) linger();
  }

  #finish(): void {
    if (this.#context.state === "leaving") this.#context.state = "left";
    this.abandon();
  }
}
