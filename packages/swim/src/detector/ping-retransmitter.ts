/**
 * Repeats the direct ping of a probe while it waits for the answer.
 *
 * Most pings without an answer were only lost. Another one costs two datagrams; to ask three relays costs
 * twelve, and a TCP connection. Each repetition comes after half of the time that is left, so a probe takes no
 * longer. It has its own sequence number, so that its answer is not mistaken for a long round trip.
 *
 * Deviation: the reference sends one direct ping.
 */
import type { CoreContext } from "../core-context.ts";
import type { Timer } from "../core/timer-table.ts";
import type { AckTable, AckWaiter } from "./ack-table.ts";

/** The probe whose ping is repeated. */
export interface RetransmittedProbe extends Pick<AckWaiter, "expectsFrom"> {
  /** When the probe turns to relays. */
  readonly indirectMs: number;
  /** Until when an answer counts. */
  readonly deadlineMs: number;
  ping(sequenceNumber: number): void;
  /** The target lives, but has not answered the first ping in time. */
  succeedLate(nowMs: number): void;
}

/** The repetitions of one probe. */
export class PingRetransmitter {
  readonly #context: CoreContext;
  readonly #acks: AckTable;
  readonly #probe: RetransmittedProbe;
  readonly #sequenceNumbers: number[] = [];
  #timer: Timer | undefined;

  constructor(context: CoreContext, acks: AckTable, probe: RetransmittedProbe, nowMs: number) {
    this.#context = context;
    this.#acks = acks;
    this.#probe = probe;
    this.#schedule(nowMs);
  }

  /** Sends no more pings, and stops waiting for answers. */
  cancel(): void {
    this.#context.timers.cancel(this.#timer);
    for (const sequenceNumber of this.#sequenceNumbers) this.#acks.forget(sequenceNumber);
  }

  #schedule(nowMs: number): void {
    const { options, timers } = this.#context;
    if (this.#sequenceNumbers.length >= (options.repeatedPingCount ?? 0)) return;
    this.#timer = timers.set((nowMs + this.#probe.indirectMs) / 2, (dueMs) =>
      this.#retransmit(dueMs),
    );
  }

  #retransmit(nowMs: number): void {
    const probe = this.#probe;
    if (nowMs >= probe.indirectMs) return;
    const waiter: AckWaiter = {
      expectsFrom: (address) => probe.expectsFrom(address),
      handleAck: (_message, _source, answeredMs) => probe.succeedLate(answeredMs),
      // The first ping expires at the same time, and ends the probe.
      handleExpired: () => {},
    };
    const sequenceNumber = this.#acks.expect(waiter, probe.deadlineMs);
    this.#sequenceNumbers.push(sequenceNumber);
    probe.ping(sequenceNumber);
    this.#schedule(nowMs);
  }
}
