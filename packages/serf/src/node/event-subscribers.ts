/**
 * Fans events out to the consumers of `events()`.
 *
 * No consumer can subscribe during startup, so user events are buffered for the first consumer.
 * With a snapshot, buffering continues after startup, because events missed during downtime can
 * arrive at any time and are never redelivered. Member events are not buffered, since the member
 * list has the same information.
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
   * Ends startup buffering. Call it just before startup returns. It takes effect on the next tick,
   * because pending promises may deliver events before the caller can subscribe.
   */
  finishStartup(): void {
    process.nextTick(() => (this.#isBuffering = this.#buffersAfterStart));
  }
}
