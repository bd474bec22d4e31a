/**
 * User events: sends them, delivers each once, and remembers them for members that join later.
 *
 * Source: Serf specification §9.
 */
import { nameByteLength } from "@x/swim/wire";
import {
  createUserEventWindow,
  type DedupVerdict,
  type DedupWindow,
} from "../core/dedup-window.ts";
import { SerfError } from "../errors.ts";
import { argumentKinds, checkArgument, payloadBytes, type Payload } from "../core/arguments.ts";
import type { EventChain } from "./event-chain.ts";
import { EventGaps } from "./event-gaps.ts";
import { LargeEvents } from "./large-events.ts";
import type { SerfContext } from "../serf-context.ts";
import type { LamportTime } from "../serf-event.ts";
import type { RecentUserEvent, UserEventMessage } from "../wire/message.ts";
import { encodeSerfMessage } from "../wire/message-codec.ts";

const NO_PAYLOAD = new Uint8Array(0);

/** Sends, receives and remembers user events. */
export class UserEvents {
  readonly #context: SerfContext;
  readonly #chain: EventChain;
  readonly #window: DedupWindow<RecentUserEvent>;
  readonly #large: LargeEvents;
  readonly #gaps: EventGaps;

  constructor(context: SerfContext, chain: EventChain) {
    this.#context = context;
    this.#chain = chain;
    this.#large = new LargeEvents(context);
    this.#gaps = new EventGaps(context, (first, end) =>
      this.#window.hasGap(first, end, context.clocks.event.time),
    );
    this.#window = createUserEventWindow({
      slotCount: context.options.eventBufferSlots,
      weightLimit: context.options.eventBufferBytesLimit,
    });
  }

  /** The remembered events, as push/pull sends them. */
  get window(): DedupWindow<RecentUserEvent> {
    return this.#window;
  }

  /** Events with earlier times are no longer delivered. */
  raiseMinimumTime(time: LamportTime): void {
    this.#window.raiseMinimumTime(time);
  }

  /**
   * @throws {SerfError} `event-too-large` with the reference's text; `not-alive` after shutdown.
   */
  send(name: string, given: Payload | undefined, coalesce: boolean, nowMs: number): void {
    checkArgument("name of the event", name, argumentKinds.text);
    const payload = payloadBytes(given);
    const { clocks, options, queues, state } = this.#context;
    if (state === "shutdown") {
      throw new SerfError("not-alive", "user event after shutdown: start a new member");
    }
    const bytes = nameByteLength(name) + (payload?.length ?? 0);
    const limit = options.userEventSizeLimit;
    if (bytes > limit) {
      throw tooLarge(`user event exceeds configured limit of ${limit} bytes before encoding`);
    }
    const message: UserEventMessage = {
      kind: "user-event",
      lamportTime: clocks.event.time,
      name,
      // Not `slice`: of a Node `Buffer` that is a view, which the caller could change.
      payload: payload && new Uint8Array(payload),
      coalesce,
    };
    const encoded = encodeSerfMessage(message);
    if (encoded.length > limit) {
      throw tooLarge(
        `encoded user event exceeds configured limit of ${limit} bytes after encoding`,
      );
    }
    clocks.event.increment();
    if (this.#admit(message, nowMs) !== "new") return;
    if (encoded.length <= queues.payloadBytesLimit) {
      queues.queueNews("event", encoded, this.#broadcastKey(message));
    } else this.#large.queue(message.lamportTime, message, encoded.length, nowMs);
  }

  /**
   * @param encoded - a copy of the received bytes. It is passed on unchanged, so that unknown fields survive.
   * @returns the key of the event in the queue; `undefined` if the event was refused.
   */
  handle(message: UserEventMessage, encoded: Uint8Array, nowMs: number): string | undefined {
    const { clocks, queues } = this.#context;
    const expected = clocks.event.time;
    const verdict = this.#admit(message, nowMs);
    if (verdict !== "new" && verdict !== "duplicate") return undefined;
    this.#gaps.note(expected, message.lamportTime, nowMs);
    const key = this.#broadcastKey(message);
    if (verdict === "new") queues.queueNews("event", encoded, key);
    else queues.overhear("event", key);
    return key;
  }

  /** An event of another cluster from before the two met: it counts as seen, and is never delivered. */
  skip(lamportTime: LamportTime, { name, payload }: RecentUserEvent): void {
    const message = { kind: "user-event", lamportTime, name, payload, coalesce: false } as const;
    this.#context.admit("event", this.#window, message, { name, payload });
  }

  /** An event from another member's push/pull state: delivered if new, but not passed on. */
  replay(lamportTime: LamportTime, { name, payload }: RecentUserEvent, nowMs: number): void {
    this.#admit({ kind: "user-event", lamportTime, name, payload, coalesce: false }, nowMs);
  }

  /** Keeps the payload, which the decoder or `send` has copied. */
  #admit(message: UserEventMessage, nowMs: number): DedupVerdict | "refused" {
    const { lamportTime, name, payload, coalesce } = message;
    const outcome = this.#context.admit("event", this.#window, message, { name, payload });
    if (outcome !== "new") return outcome;
    this.#context.measure("user-event", 1, name);
    this.#chain.raise(
      { kind: "user", lamportTime, name, payload: payload ?? NO_PAYLOAD, coalesce },
      nowMs,
    );
    return outcome;
  }

  /** The key in the queue of the event that was just admitted. Events that are delivered separately differ in it. */
  #broadcastKey({ lamportTime }: UserEventMessage): string {
    return `${lamportTime}:${this.#window.position}`;
  }
}

function tooLarge(message: string): SerfError {
  return new SerfError("event-too-large", message);
}
