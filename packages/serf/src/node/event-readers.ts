/**
 * Passes events to the readers of `events()`.
 *
 * During the start there can be no reader. But a restart may bring the user events of its downtime then, and nothing
 * brings them again. So these wait for the first reader. The list of members tells of the other kinds.
 */
import { EventBuffer } from "@x/swim/internal";
import type { Overflow } from "@x/swim/node";
import { eventBytes } from "../core/event-bytes.ts";
import type { SerfEvent } from "../serf-event.ts";
import type { StartSerfOptions } from "./start-options.ts";

/** The queues of the readers of one member. */
export class EventReaders {
  readonly buffer: EventBuffer<SerfEvent | Overflow>;
  #isStarting = true;

  constructor(options: Pick<StartSerfOptions, "eventBufferLimit" | "onMeasure">) {
    const { eventBufferLimit: bufferLimit = 16_384 } = options;
    this.buffer = new EventBuffer({
      bufferLimit,
      sizeOf: (event) => (event.kind === "overflow" ? 0 : eventBytes(event)),
      onDrop: (count) => options.onMeasure?.("events-lost", count),
    });
  }

  push(event: SerfEvent | Overflow): void {
    if (!this.#isStarting || this.buffer.readerCount > 0) this.buffer.push(event);
    else if (event.kind === "user" || event.kind === "overflow") this.buffer.keep(event);
  }

  /** Call it just before the start returns. Other promises may still bring events before the caller goes on. */
  endStart(): void {
    process.nextTick(() => (this.#isStarting = false));
  }
}
