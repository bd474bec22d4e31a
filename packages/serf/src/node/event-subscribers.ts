/**
 * Passes events to the readers of `events()`.
 *
 * During the start there can be no reader, so user events wait for the first one. With a snapshot they go on doing so
 * after the start: the events of the downtime come at any time, and nothing brings them again. The list of members
 * tells of the other kinds.
 */
import { EventBuffer } from "@x/swim/internal";
import type { Overflow } from "@x/swim/node";
import { eventBytes } from "../core/event-bytes.ts";
import type { SerfEvent } from "../serf-event.ts";
import type { StartSerfOptions } from "./start-options.ts";

/** The queues of the readers of one member. */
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

  /** Call it just before the start returns. Other promises may still bring events before the caller goes on. */
  finishStartup(): void {
    process.nextTick(() => (this.#isBuffering = this.#buffersAfterStart));
  }
}
