/**
 * The pings that wait for an answer.
 *
 * Deviation: the reference numbers its pings from 1 and accepts any ack with the right number. Here the
 * first number is random. An answer from an address that was not asked is reported, and ignored with
 * `strictAnswerSource`. That is not the default, because members behind address translation answer from
 * other addresses.
 *
 * Source: behaviour specification §5.4, §19.13.
 */
import type { CoreContext } from "../core-context.ts";
import type { Endpoint } from "../endpoint.ts";
import type { Timer } from "../core/timer-table.ts";
import type { AckMessage } from "../wire/index.ts";

/** What happens when a ping is answered, or not. */
export interface AckWaiter {
  /** Whether an answer may come from this address. */
  expectsFrom(address: string): boolean;
  handleAck(message: AckMessage, source: Endpoint, nowMs: number): void;
  /** A relay says it got no answer. The waiter stays: the ack may still come. */
  handleNack?(source: Endpoint, nowMs: number): void;
  handleExpired(nowMs: number): void;
  /** This member shuts down. */
  handleAbandoned?(): void;
}

interface PendingAck {
  readonly waiter: AckWaiter;
  readonly timer: Timer;
}

const SEQUENCE_NUMBER_RANGE = 2 ** 31;

/** Finds the waiter for an answer by the ping's sequence number. */
export class AckTable {
  readonly #context: CoreContext;
  readonly #waiting = new Map<number, PendingAck>();
  readonly #capabilityBit: number;
  #lastSequenceNumber: number;

  /** @param capabilityBit - added to the numbers of our pings, which use 31 bits. */
  constructor(context: CoreContext, capabilityBit: number) {
    this.#context = context;
    this.#capabilityBit = capabilityBit;
    this.#lastSequenceNumber = Math.floor(context.random() * SEQUENCE_NUMBER_RANGE);
  }

  /** Takes the next sequence number and waits for its answer. */
  expect(waiter: AckWaiter, expiresMs: number): number {
    this.#lastSequenceNumber = (this.#lastSequenceNumber + 1) % SEQUENCE_NUMBER_RANGE;
    const sequenceNumber = this.#capabilityBit + this.#lastSequenceNumber;
    const timer = this.#context.timers.set(expiresMs, (nowMs) => {
      this.#waiting.delete(sequenceNumber);
      waiter.handleExpired(nowMs);
    });
    this.#waiting.set(sequenceNumber, { waiter, timer });
    return sequenceNumber;
  }

  /** Stops waiting. The waiter is not called any more. */
  forget(sequenceNumber: number): void {
    const waiting = this.#waiting.get(sequenceNumber);
    if (waiting === undefined) return;
    this.#context.timers.cancel(waiting.timer);
    this.#waiting.delete(sequenceNumber);
  }

  /** Stops waiting for all answers. */
  clear(): void {
    const waiters = [...this.#waiting.values()].map(({ waiter }) => waiter);
    for (const { timer } of this.#waiting.values()) this.#context.timers.cancel(timer);
    this.#waiting.clear();
    for (const waiter of waiters) waiter.handleAbandoned?.();
  }

  handleAck(message: AckMessage, source: Endpoint, nowMs: number): void {
    const waiter = this.#find(message.sequenceNumber, source);
    if (waiter === undefined) return;
    this.forget(message.sequenceNumber);
    waiter.handleAck(message, source, nowMs);
  }

  handleNack(sequenceNumber: number, source: Endpoint, nowMs: number): void {
    this.#find(sequenceNumber, source)?.handleNack?.(source, nowMs);
  }

  #find(sequenceNumber: number, source: Endpoint): AckWaiter | undefined {
    const { options, outbox } = this.#context;
    const waiter = this.#waiting.get(sequenceNumber)?.waiter;
    if (waiter === undefined) {
      outbox.report({ kind: "answer-unexpected", source, reason: "unknown" });
      return undefined;
    }
    if (waiter.expectsFrom(source.address)) return waiter;
    outbox.report({ kind: "answer-unexpected", source, reason: "wrong-source" });
    return options.strictAnswerSource ? undefined : waiter;
  }
}
