/**
 * Write-ahead logging for event delivery. An event is delivered only after the snapshot has
 * recorded it, so a killed member does not redeliver the event after restarting.
 *
 * Writes are not synced to disk, so they survive a process crash but not a power failure. Syncing
 * for each event would be too slow. Events that arrive during a write share the next write (group
 * commit).
 *
 * A broken disk does not block delivery. If a write fails, events are delivered anyway. If a write
 * hangs, the waiting events are delivered in order as soon as one of three limits is reached: a
 * wait of `holdMs`, a count of `heldLimit` events, or a total size of 8 MiB.
 *
 * Deviation: HashiCorp Serf delivers first and writes within 500 ms. If it is killed in between, it
 * delivers the event again after the restart.
 */
import { throwLater } from "@x/swim/node/internal";

/** The part of the snapshot file's interface that `WriteAheadGate` uses to wait for writes. */
interface WriteAheadLog {
  /**
   * Whether the snapshot has no write pending, so that an event can be delivered without waiting.
   */
  readonly isSettled: boolean;
  /**
   * Resolves when everything recorded so far is in the file, or cannot be written. Never rejects.
   */
  written(): Promise<void>;
}

/** Options of a `WriteAheadGate`. */
interface WriteAheadGateOptions<Event> {
  readonly record: WriteAheadLog;
  readonly deliver: (event: Event) => void;
  /**
   * Called with the reason when a write takes too long and the waiting events are delivered before
   * the snapshot has recorded them.
   */
  readonly onBypass?: (message: string) => void;
  /** How many events may wait for a write before they are delivered anyway. Default 8,192. */
  readonly heldLimit?: number;
  /**
   * Returns an event's size in bytes. If omitted, the 8 MiB limit on waiting events does not apply.
   */
  readonly sizeOf?: (event: Event) => number;
  /**
   * How long events wait for a write before they are delivered anyway, in milliseconds. Default
   * 1,000.
   */
  readonly holdMs?: number;
}

const DEFAULT_HELD_LIMIT = 8_192;
const HELD_BYTES_LIMIT = 8 * 1_048_576;
const DEFAULT_HOLD_MS = 1_000;

/** Delays each event until the snapshot lines that record it have been written to the file. */
export class WriteAheadGate<Event> {
  readonly #log: WriteAheadLog;
  readonly #deliver: (event: Event) => void;
  readonly #onBypass: (message: string) => void;
  readonly #heldLimit: number;
  readonly #holdMs: number;
  readonly #sizeOf: (event: Event) => number;
  /** The total size of all undelivered events. */
  #heldBytes = 0;
  /** The events that will be delivered when the snapshot write in progress finishes. */
  #inCurrentWrite: Event[] = [];
  /** Events that arrived during the current write and must wait for the next write. */
  #held: Event[] = [];
  #isWaiting = false;
  /**
   * Whether the gate has stopped waiting for a stalled write. Until that write finishes, new events
   * are delivered immediately.
   */
  #isBypassed = false;
  #isReleasing = false;
  /** Resolves the promises of `delivered`, keyed by the last event that each of them waits for. */
  readonly #waiters = new Map<Event, (() => void)[]>();
  #timer: NodeJS.Timeout | undefined;

  constructor(options: WriteAheadGateOptions<Event>) {
    this.#log = options.record;
    this.#deliver = options.deliver;
    this.#onBypass = options.onBypass ?? (() => undefined);
    this.#heldLimit = options.heldLimit ?? DEFAULT_HELD_LIMIT;
    this.#holdMs = options.holdMs ?? DEFAULT_HOLD_MS;
    this.#sizeOf = options.sizeOf ?? (() => 0);
  }

  /**
   * Delivers an event once the snapshot's pending lines have been written. If no write is pending,
   * the event is delivered immediately.
   */
  push(event: Event): void {
    this.#heldBytes += this.#sizeOf(event);
    const canDeliverNow = this.#isBypassed || (!this.#isWaiting && this.#log.isSettled);
    if (canDeliverNow && !this.#isReleasing) {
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

  /**
   * Delivers all waiting events in order, without waiting for the snapshot. Events that are pushed
   * during these deliveries are delivered too.
   */
  release(): void {
    this.#disarm();
    this.#isReleasing = true;
    this.#deliverWritten();
    // This loop also delivers events that are pushed while it runs.
    for (const event of this.#held) this.#deliverOne(event);
    this.#held = [];
    this.#isReleasing = false;
  }

  /** Resolves once the events that have been pushed so far have been delivered. */
  async delivered(): Promise<void> {
    const last = this.#held.at(-1) ?? this.#inCurrentWrite.at(-1);
    if (last === undefined) return;
    await new Promise<void>((resolve) => {
      this.#waiters.set(last, [...(this.#waiters.get(last) ?? []), resolve]);
    });
  }

  async #awaitWrites(): Promise<void> {
    this.#isWaiting = true;
    while (this.#held.length > 0) {
      this.#inCurrentWrite = this.#held;
      this.#held = [];
      this.#arm();
      await this.#log.written();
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
    this.#waiters.get(event)?.forEach((resolve) => resolve());
    this.#waiters.delete(event);
    try {
      this.#deliver(event);
    } catch (error) {
      // Rethrow asynchronously, so that the remaining events are still delivered.
      throwLater(error);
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
