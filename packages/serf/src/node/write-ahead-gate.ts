/**
 * Delivers an event only after the snapshot's lines about it are in the file. So a member that is
 * killed at any moment does not hear the event again after its restart.
 *
 * The lines are written but not synced. What the operating system has accepted survives the end of
 * the process, and a sync for each event would cost too much to protect against a loss of power.
 * Events that arrive during a write share the next one, so each batch costs one write.
 *
 * Delivery does not depend on the file. If it cannot be written, events do not wait for it. If a
 * write hangs, events wait up to a time limit, a number and 8 MiB, and are then delivered in order.
 *
 * Deviation: the reference delivers first and writes within 500 ms. If it is killed in between, it
 * delivers the event again.
 */

/** What the gate needs to know about the snapshot. */
export interface WriteAheadLog {
  /** Whether all recorded lines are in the file. */
  readonly isSettled: boolean;
  /**
   * Resolves when everything recorded so far is in the file, or cannot be written. Never rejects.
   */
  written(): Promise<void>;
}

/** Options of a `DeliveryGate`. */
export interface WriteAheadGateOptions<Event> {
  readonly record: WriteAheadLog;
  readonly deliver: (event: Event) => void;
  /** Called with the reason when held events are delivered before their lines are written. */
  readonly onBypass?: (message: string) => void;
  /** How many events may be held. Default 8,192. */
  readonly heldLimit?: number;
  /** The bytes of an event. Without it, bytes are not limited. */
  readonly sizeOf?: (event: Event) => number;
  /** How long events may be held, in milliseconds. Default 1,000. */
  readonly holdMs?: number;
}

const DEFAULT_HELD_LIMIT = 8_192;
const HELD_BYTES_LIMIT = 8 * 1_048_576;
const DEFAULT_HOLD_MS = 1_000;

/** Holds events back until the snapshot's lines about them are written. */
export class WriteAheadGate<Event> {
  readonly #record: WriteAheadLog;
  readonly #deliver: (event: Event) => void;
  readonly #onBypass: (message: string) => void;
  readonly #heldLimit: number;
  readonly #holdMs: number;
  readonly #sizeOf: (event: Event) => number;
  /** Of all events that wait. */
  #heldBytes = 0;
  /** Events whose lines are in the current write. */
  #inCurrentWrite: Event[] = [];
  /** Events that came after that write began. They wait for the next one. */
  #held: Event[] = [];
  #isWaiting = false;
  /** The current write takes too long: until it ends, events are delivered at once. */
  #isBypassed = false;
  #isReleasing = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: WriteAheadGateOptions<Event>) {
    this.#record = options.record;
    this.#deliver = options.deliver;
    this.#onBypass = options.onBypass ?? (() => undefined);
    this.#heldLimit = options.heldLimit ?? DEFAULT_HELD_LIMIT;
    this.#holdMs = options.holdMs ?? DEFAULT_HOLD_MS;
    this.#sizeOf = options.sizeOf ?? (() => 0);
  }

  /** Delivers the event: at once if nothing waits to be written, otherwise after the write. */
  push(event: Event): void {
    this.#heldBytes += this.#sizeOf(event);
    const isFree = this.#isBypassed || (!this.#isWaiting && this.#record.isSettled);
    if (isFree && !this.#isReleasing) {
      this.#deliverOne(event);
      return;
    }
    this.#held.push(event);
    if (this.#isReleasing) return;
    if (!this.#isWaiting) void this.#awaitWrites();
    else if (this.#held.length + this.#inCurrentWrite.length >= this.#heldLimit) {
      this.#bypass(`${this.#heldLimit} events are waiting for the write`);
    } else if (this.#heldBytes >= HELD_BYTES_LIMIT) {
      this.#bypass(`${this.#heldBytes} bytes of events are waiting for the write`);
    }
  }

  /** Delivers all held events in order, including new ones that their delivery causes. */
  release(): void {
    this.#disarm();
    this.#isReleasing = true;
    this.#deliverWritten();
    // This loop also delivers events that are pushed while it runs.
    for (const event of this.#held) this.#deliverOne(event);
    this.#held = [];
    this.#isReleasing = false;
  }

  async #awaitWrites(): Promise<void> {
    this.#isWaiting = true;
    while (this.#held.length > 0) {
      this.#inCurrentWrite = this.#held;
      this.#held = [];
      this.#arm();
      await this.#record.written();
      this.#disarm();
      this.#isBypassed = false;
      this.#deliverWritten();
    }
    this.#isWaiting = false;
  }

  #deliverWritten(): void {
    const covered = this.#inCurrentWrite;
    this.#inCurrentWrite = [];
    for (const event of covered) this.#deliverOne(event);
  }

  #deliverOne(event: Event): void {
    this.#heldBytes -= this.#sizeOf(event);
    try {
      this.#deliver(event);
    } catch (error) {
      // The other events must still be delivered, and the error must not be hidden.
      queueMicrotask(() => {
        throw error;
      });
    }
  }

  #arm(): void {
    this.#timer ??= setTimeout(
      () => this.#bypass(`events waited ${this.#holdMs} ms for the write`),
      this.#holdMs,
    );
  }

  #disarm(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  #bypass(reason: string): void {
    this.#isBypassed = true;
    this.#onBypass(`${reason}: delivering them before the snapshot is written`);
    this.release();
  }
}
