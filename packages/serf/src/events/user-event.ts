/**
 * User events: sends them, and delivers each once and in order. This file connects the parts that do it:
 *
 *     own ────► event-pace ──┬─► event-log ─► event-order ─► event-chain ─► the user
 *     gossip, push/pull ─────┤       │
 *     event-repair ──────────┘       └─► the queue for gossip, or large-events
 *
 * `event-gaps.ts` knows which times are missing, and `gap-watch.ts` fetches them.
 *
 * Source: Serf specification §9.
 */
import type { NewsVerdict } from "@x/swim";
import { nameByteLength } from "@x/swim/wire";
import { NOT_FORWARDED } from "../broadcast-queues.ts";
import { argumentKinds, checkArgument, payloadBytes, type Payload } from "../core/arguments.ts";
import { SerfError } from "../errors.ts";
import type { SerfContext } from "../serf-context.ts";
import type { LamportTime } from "../serf-event.ts";
import { USER_EVENT_BYTES_HARD_LIMIT } from "../serf-options.ts";
import { encodeSerfMessage } from "../wire/message-codec.ts";
import type { PushPullStateMessage, UserEventMessage } from "../wire/message.ts";
import type { RepairMessage } from "../wire/repair-codec.ts";
import type { EventChain } from "./event-chain.ts";
import { EventGaps } from "./event-gaps.ts";
import { byLamportTime, EventLog, type LoggedEvent, type LogOutcome } from "./event-log.ts";
import { EventOrder } from "./event-order.ts";
import { EventPace, type OwnEvent } from "./event-pace.ts";
import { EventRepair } from "./event-repair.ts";
import { GapWatch } from "./gap-watch.ts";
import { LargeEvents } from "./large-events.ts";

const NO_PAYLOAD = new Uint8Array(0);
/** How often old events are forgotten, while there are some. */
const FORGET_INTERVAL_MS = 5_000;
/** The longest time that an event needs through the collector and along the ring. */
const RING_MS = 1_000;
/** The most events that are taken from one state, the latest ones. More would delay our answers to pings. */
export const STATE_EVENT_LIMIT = 16_384;
/** Own events wait while this share of the queue for gossip has not been sent once. */
const UNSENT_SHARE = 1 / 2;

/** How an event has come to this member. */
type Way = "own" | "gossip" | "state" | "repair";

/** Sends, receives and remembers user events. */
export class UserEvents {
  readonly log: EventLog;
  readonly pace: EventPace;
  readonly repair: EventRepair;
  readonly #context: SerfContext;
  readonly #gaps = new EventGaps();
  readonly #gapWatch: GapWatch;
  readonly #order: EventOrder;
  readonly #large: LargeEvents;
  /** Events that a push/pull has brought, and gossip not yet. */
  readonly #fromState = new WeakSet<LoggedEvent>();
  #isForgetting = false;
  /** Whether we know from which time on this member should have all events. */
  #hasBegun = false;
  /** How many joins without old events are running or waiting. */
  #skippingJoinCount = 0;

  constructor(context: SerfContext, chain: EventChain) {
    const { eventBufferBytesLimit, eventBufferSlots } = context.options;
    this.#context = context;
    this.log = new EventLog({ slotCount: eventBufferSlots, bytesLimit: eventBufferBytesLimit });
    this.repair = new EventRepair(context, this.log);
    this.#gapWatch = new GapWatch(context, {
      gaps: this.#gaps,
      log: this.log,
      repair: this.repair,
    });
    this.#order = new EventOrder(context, this.#gaps, (event, nowMs) => chain.raise(event, nowMs));
    this.#large = new LargeEvents(context);
    this.pace = new EventPace(context, {
      accepts: (event) => this.#hasFreeWay(event),
      send: (event, nowMs) => this.#issue(event, nowMs),
    });
  }

  /** Events with earlier times are no longer delivered. */
  raiseMinimumTime(time: LamportTime): void {
    this.log.raiseMinimumTime(time);
    this.#gaps.skipTo(time);
    // With time 1, as from an empty snapshot, we know nothing yet.
    if (time > 1n) this.#begin();
  }

  /**
   * A join without old events begins (1) or ends (-1). The other side may gossip to us before its answer arrives,
   * and a new member cannot tell yet which of these events are old. It refuses them, and fetches the new ones later.
   */
  noteSkippingJoin(change: 1 | -1): void {
    this.#skippingJoinCount += change;
  }

  /** @throws {SerfError} `event-too-large` with the reference's text; `event-limit`; `not-alive` after shutdown. */
  send(name: string, given: Payload | undefined, coalesce: boolean, nowMs: number): void {
    checkArgument("name of the event", name, argumentKinds.text);
    const view = payloadBytes(given);
    const { clocks, options, state } = this.#context;
    if (state === "shutdown") {
      throw new SerfError("not-alive", "user event after shutdown: start a new member");
    }
    const limit = options.userEventSizeLimit;
    if (nameByteLength(name) + (view?.length ?? 0) > limit) {
      throw tooLarge(`user event exceeds configured limit of ${limit} bytes before encoding`);
    }
    // Not `slice`: of a Node `Buffer` that is a view, which the caller could change.
    const payload = view && new Uint8Array(view);
    const lamportTime = clocks.event.time;
    const { length } = encodeSerfMessage({
      kind: "user-event",
      lamportTime,
      name,
      payload,
      coalesce,
    });
    if (length > limit) {
      throw tooLarge(
        `encoded user event exceeds configured limit of ${limit} bytes after encoding`,
      );
    }
    this.pace.send({ name, payload, coalesce, encodedBytes: length }, nowMs);
  }

  /** An event from gossip. @param encoded - as received. It is passed on unchanged, so that unknown fields survive. */
  handle(message: UserEventMessage, encoded: Uint8Array, nowMs: number): NewsVerdict {
    const { queues } = this.#context;
    if (!this.#hasBegun && this.#skippingJoinCount > 0) return NOT_FORWARDED;
    const outcome = this.#admit(message, "gossip", nowMs);
    if (outcome === undefined || !("event" in outcome)) return NOT_FORWARDED;
    const { event, verdict } = outcome;
    // If a push/pull has overtaken the ring, the members behind us still depend on us.
    const wasOvertaken = this.#fromState.delete(event) && nowMs - event.receivedMs <= RING_MS;
    if (verdict === "duplicate" && !wasOvertaken) return queues.overhear("event", event.key);
    const { coalesce, name, payload } = message;
    this.pace.note({ name, payload, coalesce, encodedBytes: encoded.length }, nowMs);
    return queues.forward("event", encoded, event.key);
  }

  /** A message of a comparison. Events that it brings are delivered if new, but not passed on. */
  handleRepair(message: RepairMessage, nowMs: number): void {
    if (message.kind === "withheld") return this.#gapWatch.excuse(message.ranges);
    if (message.kind !== "missing-events") return this.repair.handle(message, nowMs);
    for (const event of message.events) this.#admit(event, "repair", nowMs);
  }

  /**
   * The events of another member's state: delivered if new, but not passed on.
   *
   * @param clockTime - of the other member; `undefined` if it cannot be true.
   */
  merge(
    slots: PushPullStateMessage["events"],
    clockTime: LamportTime | undefined,
    nowMs: number,
  ): void {
    if (clockTime !== undefined && !this.#hasBegun) {
      // A new member gets the events that this state has room for, and misses none before them.
      this.log.raiseMinimumTime(clockTime - BigInt(this.#context.options.eventBufferSlots));
      this.#gaps.skipTo(clockTime);
      this.#begin();
    }
    for (const message of messagesOf(slots)) this.#admit(message, "state", nowMs);
    if (clockTime !== undefined) this.#gaps.noteClock(clockTime, nowMs);
    this.#gapWatch.watch(nowMs);
    this.#order.release(nowMs);
  }

  /**
   * The events of another cluster from before the two met: they count as seen long ago, so they are neither
   * delivered nor passed on. Earlier ones are not fetched. Our own cluster may still use such times, so they are
   * not refused.
   */
  skip(
    slots: PushPullStateMessage["events"],
    clockTime: LamportTime | undefined,
    nowMs: number,
  ): void {
    for (const message of messagesOf(slots)) this.#remember(message, nowMs, -Infinity);
    if (clockTime === undefined) return;
    this.#gaps.skipTo(clockTime);
    this.repair.beginAt(clockTime);
  }

  /** On shutdown: delivers the events that wait for their turn, and reports own ones that nobody has got. */
  stop(nowMs: number): void {
    this.#order.flush(nowMs);
    const unsentCount = this.#large.waitingCount + this.pace.abandon();
    this.#context.reportLostEvents("unsent", unsentCount);
  }

  #begin(): void {
    this.#hasBegun = true;
    this.repair.beginAt(0n);
  }

  #isLarge(encodedBytes: number): boolean {
    return encodedBytes > this.#context.queues.payloadBytesLimit;
  }

  #hasFreeWay({ encodedBytes }: OwnEvent): boolean {
    if (this.#isLarge(encodedBytes)) return this.#large.hasRoom;
    // A small event must not overtake large ones that wait.
    return this.#large.isIdle && this.#context.queues.unsentEventShare < UNSENT_SHARE;
  }

  /** Gives an own event its time, delivers it here, and sends it. */
  #issue({ coalesce, name, payload }: OwnEvent, nowMs: number): void {
    const { clocks, queues } = this.#context;
    const lamportTime = clocks.event.time;
    const message: UserEventMessage = { kind: "user-event", lamportTime, name, payload, coalesce };
    const encoded = encodeSerfMessage(message);
    const outcome = this.#admit(message, "own", nowMs);
    if (outcome?.verdict !== "new") return;
    if (this.#isLarge(encoded.length)) this.#large.queue(message, encoded.length, nowMs);
    else queues.queueNews("event", encoded, outcome.event.key);
  }

  /** Every event passes here. @returns nothing if it is invalid. */
  #remember(message: UserEventMessage, nowMs: number, receivedMs = nowMs): LogOutcome | undefined {
    const context = this.#context;
    const { lamportTime, name, payload = NO_PAYLOAD } = message;
    const bytes = nameByteLength(name) + payload.length;
    if (bytes > USER_EVENT_BYTES_HARD_LIMIT) {
      const problem = `a user event of ${bytes} bytes exceeds the limit of ${USER_EVENT_BYTES_HARD_LIMIT}`;
      context.report({ kind: "message-rejected", code: "too-large", message: problem });
      return undefined;
    }
    if (!context.witness("event", lamportTime)) return undefined;
    const outcome = this.log.admit(message, receivedMs);
    if (outcome.verdict === "too-old") {
      const currentTime = context.clocks.event.time;
      const messageKind = "user-event";
      context.report({ kind: "message-outdated", messageKind, name, lamportTime, currentTime });
    }
    this.#forgetLater(nowMs);
    return outcome;
  }

  /** Delivers an event in its turn, if it is new. The user gets the payload, which must be a copy. */
  #admit(message: UserEventMessage, way: Way, nowMs: number): LogOutcome | undefined {
    const outcome = this.#remember(message, nowMs);
    if (outcome?.verdict !== "new") return outcome;
    const { coalesce, lamportTime, name, payload = NO_PAYLOAD } = message;
    this.#context.measure("user-event", 1, name);
    if (!this.#hasBegun) this.#gaps.skipTo(lamportTime);
    if (way === "state") this.#fromState.add(outcome.event);
    const isFetched = way === "state" || way === "repair";
    const isExpected = this.#gaps.noteEvent(lamportTime, isFetched ? "fetched" : "gossip", nowMs);
    const arrival = {
      mayHaveOvertaken: way === "gossip" || way === "state",
      sharesTime: !isExpected,
    };
    this.#order.add({ kind: "user", lamportTime, name, payload, coalesce }, arrival, nowMs);
    this.#gapWatch.watch(nowMs);
    return outcome;
  }

  #forgetLater(nowMs: number): void {
    if (this.#isForgetting) return;
    const { clocks, timers } = this.#context;
    this.#isForgetting = true;
    timers.set(nowMs + FORGET_INTERVAL_MS, (dueMs) => {
      this.#isForgetting = false;
      if (this.log.forgetOld(clocks.event.time, dueMs)) this.#forgetLater(dueMs);
    });
  }
}

/** The events of a state, oldest first. A state does not say whether they may be coalesced. */
function messagesOf(slots: PushPullStateMessage["events"] = []): readonly UserEventMessage[] {
  const messages: UserEventMessage[] = [];
  const sorted = slots.filter((slot) => slot !== undefined).sort(byLamportTime);
  for (const { events = [], lamportTime } of sorted.reverse()) {
    for (const { name, payload } of events.toReversed()) {
      if (messages.length === STATE_EVENT_LIMIT) break;
      messages.push({ kind: "user-event", lamportTime, name, payload, coalesce: false });
    }
  }
  return messages.reverse();
}

function tooLarge(message: string): SerfError {
  return new SerfError("event-too-large", message);
}
