/**
 * Turns the events of SWIM and received intents into changes of members, events and rebroadcasts.
 *
 * `member-registry.ts` has the transitions themselves. This file has their consequences: which
 * events users get, what is passed on, when this member refutes a claim about itself, and how a
 * force-leave with prune continues.
 *
 * Source: Serf specification §5, §6.2, §8.5; its weaknesses 1 to 4.
 */
import type { Endpoint, JoinTarget, Member as SwimMember, SwimEvent } from "@x/swim";
import { endpointText } from "@x/swim/address/internal";
import type { DeliveryPipeline } from "../events/delivery-pipeline.ts";
import { FlapDamping } from "./flap-damping.ts";
import type { IntentBuffer } from "./intent-buffer.ts";
import type { RegistryEntry } from "./member-registry.ts";
import { PartitionDetector } from "./partition-detector.ts";
import { PrunedMembers } from "./pruned-members.ts";
import type { Member } from "../member.ts";
import type { SerfContext } from "../serf-context.ts";
import type { LamportTime, MemberEventKind } from "../serf-event.ts";
import type { MemberChange } from "../serf-report.ts";
import type { JoinIntentMessage, LeaveIntentMessage } from "../wire/message.ts";
import { encodeSerfMessage } from "../wire/message-codec.ts";

type Suspicion = Extract<SwimEvent, { kind: "member-suspected" | "suspicion-refuted" }>;

const CHANGE_OF: Readonly<Record<MemberEventKind, MemberChange>> = {
  "member-join": "join",
  "member-leave": "leave",
  "member-failed": "failed",
  "member-update": "update",
  "member-reap": "reap",
};

/** Called when a member is erased, so that others can remove their data about it. */
export type EraseHook = (name: string, endpoint: Endpoint) => void;

/** Called for a leave intent about a name that is not in the member table. */
export type UnknownLeaveHook = (intent: LeaveIntentMessage) => void;

/** Applies the consequences of each transition. */
export class Membership {
  readonly #context: SerfContext;
  readonly #intents: IntentBuffer;
  readonly #pipeline: DeliveryPipeline;
  readonly #onErased: EraseHook;
  readonly #onUnknownLeave: UnknownLeaveHook;
  readonly #damping: FlapDamping;
  readonly #partition: PartitionDetector;
  readonly pruned: PrunedMembers = new PrunedMembers();
  #lastReannouncedMs = -Infinity;
  #reconnectingCount = 0;

  constructor(
    context: SerfContext,
    parts: {
      readonly intents: IntentBuffer;
      readonly pipeline: DeliveryPipeline;
      readonly erased: EraseHook;
      readonly unknownLeft: UnknownLeaveHook;
    },
  ) {
    this.#context = context;
    this.#intents = parts.intents;
    this.#pipeline = parts.pipeline;
    this.#onErased = parts.erased;
    this.#onUnknownLeave = parts.unknownLeft;
    this.#damping = new FlapDamping(context, (name, nowMs) => this.#release(name, nowMs));
    this.#partition = new PartitionDetector(context, (name) => {
      // If it is alive again already, show it: once forgotten, nothing would.
      this.#damping.noteJoin(name, context.nowMs);
      this.#damping.forget(name);
    });
  }

  handleSwimEvent(event: SwimEvent, nowMs: number): void {
    switch (event.kind) {
      case "member-joined":
        return this.#handleJoined(event.member, nowMs);
      case "member-left":
        return this.#handleDeparted(event, nowMs);
      case "member-updated":
        return this.#handleUpdated(event.member, nowMs);
      case "member-suspected":
        this.#damping.noteSuspected(event.member.name);
        return this.#reportSuspicion(event);
      case "suspicion-refuted":
        this.#damping.noteRefuted(event.member.name, nowMs);
        return this.#reportSuspicion(event);
      case "user-message":
        return;
    }
  }

  #reportSuspicion({ kind, member }: Suspicion): void {
    const entry = this.#context.registry.find(member.name);
    if (entry === undefined) return;
    this.#context.registry.setSuspected(entry, kind === "member-suspected");
    this.#context.report({ kind, member: entry.member });
  }

  /** @returns whether the intent is news to be passed on. */
  handleLeaveIntent(message: LeaveIntentMessage, nowMs: number): boolean {
    const { registry, clocks } = this.#context;
    if (!this.#context.witness("member", message.lamportTime)) return false;
    const entry = registry.find(message.node);
    if (entry === undefined) {
      this.#context.missing.giveUp(message.node);
      if (!this.pruned.has(message.node)) this.#onUnknownLeave(message);
      const isNews = this.#buffer(message, nowMs);
      if (isNews) this.#context.report({ kind: "stranger-left", name: message.node });
      return isNews;
    }
    if (message.lamportTime < entry.statusTime) return false;
    // Deviation: the reference ignores a leave with the time of its own join. But members that got the
    // leave first ignore the join, and would show this member as leaving for ever.
    if (message.node === this.#context.name && this.#context.state === "alive") {
      this.#context.report({ kind: "leave-refuted", lamportTime: message.lamportTime });
      this.announce(clocks.member.time, nowMs);
      return false;
    }
    if (message.lamportTime === entry.statusTime) return false;
    this.#acceptLeave(entry, message, nowMs);
    return true;
  }

  /**
   * Another member's state lists a member as left or pruned. That may be about an earlier life, so it never changes
   * a member that is alive here. Deviation: the reference takes it for a leave intent, with the next Lamport time.
   */
  handlePushPullLeave(listed: LeaveIntentMessage, nowMs: number): void {
    const { name, registry, swim } = this.#context;
    const { lamportTime, node, prune } = listed;
    if (node === name) return this.#announceReturn(lamportTime, nowMs);
    const entry = registry.find(node);
    if (entry === undefined) {
      if (!this.pruned.has(node)) this.handleLeaveIntent(listed, nowMs);
      return;
    }
    // A later leave does not undo a prune. An equal time counts: a lister that has missed the leave intent lists the
    // time of the last join.
    if (lamportTime < (prune ? entry.joinTime : entry.statusTime)) return;
    if (entry.status === "left" && !prune) return;
    const state = swim.member(node)?.state;
    if (state === "suspect") entry.isReportedLeft = true;
    if (state === "suspect" || state === "alive") return;
    if (this.#context.witness("member", lamportTime)) this.#acceptLeave(entry, listed, nowMs);
  }

  #acceptLeave(entry: RegistryEntry, leave: LeaveIntentMessage, nowMs: number): void {
    const transition = this.#context.registry.acceptLeave(entry, leave.lamportTime, nowMs);
    if (transition === "left") this.#raise("member-leave", entry, nowMs, true);
    if (leave.prune) this.#prune(entry, nowMs);
  }

  /** @returns whether the intent is news to be passed on. */
  handleJoinIntent(message: JoinIntentMessage, nowMs: number): boolean {
    if (!this.#context.witness("member", message.lamportTime)) return false;
    const entry = this.#context.registry.find(message.node);
    if (entry === undefined) return this.#buffer(message, nowMs);
    if (message.lamportTime <= entry.statusTime) return false;
    // Only SWIM ends `left`. Deviation: the reference takes the time. If it then misses that whole life, its state
    // lists a leave after the join, and turns a crash into a leave everywhere.
    if (this.#isGone(entry)) return this.#buffer(message, nowMs);
    const transition = this.#context.registry.acceptJoin(entry, message.lamportTime, nowMs);
    // Deviation: the reference raises no event, so a program that follows events keeps it as leaving.
    if (transition === "recovered") this.#raise("member-update", entry, nowMs, false);
    this.#damping.noteJoin(message.node, nowMs);
    return true;
  }

  /** Passes a join intent on. That of a flapping member is urgent: others show it as failed until then. */
  forwardJoinIntent(message: JoinIntentMessage, encoded: Uint8Array): void {
    const { queues } = this.#context;
    if (this.#damping.isFlapping(message.node)) queues.queueIntent(message, encoded);
    else queues.queueJoin(message, encoded);
  }

  /** Announces that this member is here: on joining, and to refute a leave. */
  announce(lamportTime: LamportTime, nowMs: number): void {
    const { name, queues } = this.#context;
    const message: JoinIntentMessage = { kind: "join", lamportTime, node: name };
    this.handleJoinIntent(message, nowMs);
    queues.queueJoin(message, encodeSerfMessage(message));
  }

  /** Whether a call of `reconnect` is in progress. */
  get isReconnecting(): boolean {
    return this.#reconnectingCount > 0;
  }

  /** Joins a member that this one has lost or never reached. @param joined - called only if that succeeds. */
  reconnect(target: JoinTarget, nowMs: number, joined: () => void): void {
    this.#reconnectingCount += 1;
    this.#context.swim.join([target], nowMs, ({ joinedCount }) => {
      this.#reconnectingCount -= 1;
      if (joinedCount === 0 || this.#context.state !== "alive") return;
      joined();
      this.reannounce(this.#context.nowMs);
    });
  }

  /**
   * Repeats the last announcement after a reconnect, for members that missed it. The time stays the
   * same, since a newer one would mean a new join (`flap-damping.ts`). Deviation: the reference
   * announces nothing here.
   */
  reannounce(nowMs: number): void {
    const { clocks, name, registry } = this.#context;
    const lastTime = registry.find(name)?.statusTime ?? 0n;
    this.announce(lastTime === 0n ? clocks.member.time : lastTime, nowMs);
  }

  /**
   * Another member's state lists this one as left, so it missed the return. A listed time that is
   * not newer than its own gets at most one announcement per broadcast timeout. Deviation: the
   * reference does not answer it.
   */
  #announceReturn(listedTime: LamportTime, nowMs: number): void {
    const { name, state, options, clocks } = this.#context;
    // HashiCorp's members take the entry for a leave with the next time, so the answer must be later than that.
    const lamportTime = listedTime + 1n;
    this.handleLeaveIntent({ kind: "leave", lamportTime, node: name, prune: false }, nowMs);
    if (state !== "alive" || nowMs - this.#lastReannouncedMs < options.broadcastTimeoutMs) return;
    this.#lastReannouncedMs = nowMs;
    this.announce(clocks.member.time, nowMs);
  }

  /** Creates a leave intent, about this member or another one. @returns the message. */
  issueLeave(node: string, prune: boolean, nowMs: number): Uint8Array {
    const { member } = this.#context.clocks;
    const message: LeaveIntentMessage = { kind: "leave", lamportTime: member.time, node, prune };
    member.increment();
    this.handleLeaveIntent(message, nowMs);
    return encodeSerfMessage(message);
  }

  /** Removes a member from the table and emits the event. @param isForced - by a prune. */
  erase(entry: RegistryEntry, nowMs: number, isForced: boolean): void {
    if (isForced) this.pruned.add(entry.name, entry.statusTime, nowMs);
    this.#damping.forget(entry.name);
    this.#context.registry.erase(entry);
    this.#onErased(entry.name, entry.swimMember.endpoint);
    this.#raise("member-reap", entry, nowMs, isForced);
  }

  /**
   * Members that announced a leave but stay are alive again. Deviation: in the reference they stay
   * `leaving`.
   */
  recoverStuckLeavers(nowMs: number): void {
    const { registry, options, swim, name } = this.#context;
    if (options.stuckLeavingMs === 0) return;
    for (const entry of registry.leaving) {
      if (entry.name === name || nowMs - entry.changedAtMs <= options.stuckLeavingMs) continue;
      const state = swim.member(entry.name)?.state;
      if (state !== "alive" && state !== "suspect") continue;
      registry.recover(entry, nowMs);
      this.#context.report({ kind: "leaving-recovered", member: entry.member });
      this.#raise("member-update", entry, nowMs, false);
    }
  }

  /** Whether a member is alive but shown as failed because it flaps. */
  isHeld(name: string): boolean {
    return this.#damping.isHeld(name);
  }

  /** Removes old entries about flapping members. */
  expireFlaps(nowMs: number): void {
    this.#damping.expire(nowMs);
  }

  /** All members, including those that failed or left. */
  members(): readonly Member[] {
    return this.#context.registry.entries().map((entry) => entry.member);
  }

  #handleJoined(member: SwimMember, nowMs: number): void {
    const { registry, options } = this.#context;
    const known = registry.find(member.name);
    this.#context.missing.noteFound(member.name);
    this.pruned.delete(member.name);
    // At a new address it is a new process, and not one whose network comes and goes.
    if (
      known !== undefined &&
      endpointText(known.swimMember.endpoint) !== endpointText(member.endpoint)
    ) {
      this.#damping.forget(member.name);
    }
    if (known?.status === "failed" && this.#damping.holds(known, nowMs)) {
      registry.updated(member);
      return;
    }
    const hasFlapped =
      known?.status === "failed" && nowMs - known.changedAtMs < options.flapTimeoutMs;
    const entry = registry.joined(member, this.#intents.timeOf(member.name), nowMs);
    if (hasFlapped) this.#context.report({ kind: "member-flapped", member: entry.member });
    this.#raise("member-join", entry, nowMs, false);
  }

  #handleDeparted(event: Extract<SwimEvent, { kind: "member-left" }>, nowMs: number): void {
    const { member, minSuspicionMs } = event;
    const { registry } = this.#context;
    const hasSigned = member.state === "left";
    const transition = registry.departed(member, hasSigned, nowMs);
    const entry = registry.find(member.name);
    if (entry === undefined) return;
    if (entry.status === "left") this.#damping.forget(entry.name);
    else this.#damping.noteFailure(entry, nowMs, minSuspicionMs);
    if (transition !== "ignored") {
      this.#raise(transition === "left" ? "member-leave" : "member-failed", entry, nowMs, false);
    }
    // Prune waits only for members that are leaving, and such a member has left now.
    if (entry.isPrunePending) this.erase(entry, nowMs, true);
  }

  /** A held member has been stable for long enough, or has joined again. */
  #release(name: string, nowMs: number): void {
    const { registry, swim } = this.#context;
    const member = swim.member(name);
    if (member === undefined || member.state === "dead" || member.state === "left") return;
    const entry = registry.joined(member, this.#intents.timeOf(name), nowMs);
    this.#raise("member-join", entry, nowMs, false);
  }

  #handleUpdated(member: SwimMember, nowMs: number): void {
    const entry = this.#context.registry.updated(member);
    // A held member is shown with its newest record when it is released.
    if (entry === undefined || this.#damping.isHeld(member.name)) return;
    this.#raise("member-update", entry, nowMs, false);
  }

  /**
   * Deviation: if the member is about to leave, the reference waits six seconds and then forgets it
   * even if it is alive, so it is missing until it fails and returns. Here the prune waits until
   * the member has left, and is cancelled if the member refutes the leave.
   */
  #prune(entry: RegistryEntry, nowMs: number): void {
    // For a failed member the intent itself has changed the status to `left`.
    if (this.#isGone(entry)) this.erase(entry, nowMs, true);
    else entry.isPrunePending = true;
  }

  /** A held member may be shown as left after a force-leave, but SWIM sees it alive. */
  #isGone({ name, status }: RegistryEntry): boolean {
    return status === "left" && !this.#damping.isHeld(name);
  }

  #buffer({ lamportTime, node }: JoinIntentMessage | LeaveIntentMessage, nowMs: number): boolean {
    const { nameBytesLimit } = this.#context.options.swim;
    // SWIM accepts no member with a longer name. A string has at most as many UTF-16 units as UTF-8
    // bytes.
    if (node.length > nameBytesLimit) {
      this.#context.report({
        kind: "message-rejected",
        code: "too-large",
        message: `the member name in an intent exceeds ${nameBytesLimit} bytes`,
      });
      return false;
    }
    const outcome = this.#intents.upsert(node, lamportTime, nowMs);
    if (outcome === "full") this.#context.report({ kind: "intent-buffer-full", name: node });
    return outcome === "stored";
  }

  #raise(kind: MemberEventKind, entry: RegistryEntry, nowMs: number, isForced: boolean): void {
    const member = entry.member;
    if (kind === "member-leave" || kind === "member-reap") this.#context.swim.retire(entry.name);
    this.#context.report({ kind: "member-changed", change: CHANGE_OF[kind], member, isForced });
    this.#partition.noteMemberChange(kind, member, nowMs);
    this.#pipeline.raise({ kind, members: [member] }, nowMs);
  }
}
