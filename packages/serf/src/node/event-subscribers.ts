/**
 * Fans events out to the consumers of `events()`.
 *
 * The application cannot subscribe until `startSerf` returns, so user events that arrive during
 * startup are kept for the first consumer. Member events are never kept, since the member list has
 * the same information.
 *
 * A member with a snapshot also catches up on the user events that it missed while it was down.
 * These can arrive after startup, and are delivered only once. Unless an `onEvent` callback
 * receives them, such a member therefore keeps user events until the first consumer subscribes.
 */
import { EventBuffer } from "@x/swim/internal";
import type { Overflow } from "@x/swim/node";
import { eventBytes } from "../core/event-bytes.ts";
import type { SerfEvent } from "../serf-event.ts";
import type { StartSerfOptions } from "./start-options.ts";

/** The per-consumer event buffers of one member. */
export class EventSubscribers {
  readonly buffer: EventBuffer<SerfEvent | Overflow>;
  readonly #buffersAfterStart: boolean;
  #isBuffering = true;

  constructor(
    options: Pick<StartSerfOptions, "eventBufferLimit" | "onEvent" | "onMeasure" | "snapshotPath">,
  ) {
    const { eventBufferLimit: bufferLimit = 16_384 } = options;
    this.#buffersAfterStart = Boolean(options.snapshotPath) && options.onEvent === undefined;
    this.buffer = new EventBuffer({
      bufferLimit,
      sizeOf: (event) => (event.kind === "overflow" ? 0 : eventBytes(event)),
      onDrop: (count) => options.onMeasure?.("events-lost", count),
    });
  }

  push(event: SerfEvent | Overflow): void {
    if (this.#isBuffering && (event.kind === "user" || event.kind === "overflow"))
      this.buffer.keep(event);
    this.buffer.push(event);
  }

  /**
   * Stops keeping user events for the first consumer, unless the member has a snapshot and no
   * `onEvent` callback. Call this just before `startSerf` returns.
   *
   * Other promise callbacks can still deliver events before the application resumes from
   * `await startSerf()`. So that those events are kept too, the change is deferred with
   * `process.nextTick`.
   */
  finishStartup(): void {
    process.nextTick(() => (this.#isBuffering = this.#buffersAfterStart));
  }
}
