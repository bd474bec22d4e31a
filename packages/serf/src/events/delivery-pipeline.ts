/**
 * The path of an event from the core to the user: snapshot, then coalescing.
 *
 * Source: Serf specification §13.
 */
import { Coalescer } from "../coalesce/coalescer.ts";
import { MemberCoalescer } from "../coalesce/member-coalescer.ts";
import { UserEventCoalescer } from "../coalesce/user-event-coalescer.ts";
import type { SerfContext } from "../serf-context.ts";
import type { SerfEvent } from "../serf-event.ts";

/** Takes events in the order they happen, and emits them when they are due. */
export class DeliveryPipeline {
  readonly #context: SerfContext;
  /** Each gathers another kind of event, so their order does not matter. */
  readonly #coalescers: Coalescer[] = [];
  /** The earliest deadline of the coalescers. It is kept, because the driver asks after every input. */
  #deadlineMs = Infinity;

  constructor(context: SerfContext) {
    this.#context = context;
    const { memberCoalesce, userCoalesce } = context.options;
    if (userCoalesce) this.#coalescers.push(new Coalescer(new UserEventCoalescer(), userCoalesce));
    if (memberCoalesce) this.#coalescers.push(new Coalescer(new MemberCoalescer(), memberCoalesce));
  }

  raise(event: SerfEvent, nowMs: number): void {
    const { clocks, snapshot } = this.#context;
    // A time that the clock has not believed must not become the clock of the next start.
    const isBelieved = event.kind !== "user" || event.lamportTime < clocks.event.time;
    if (isBelieved) snapshot?.record(event, clocks.member.time);
    this.handleTimeout(nowMs);
    const coalescer = this.#coalescers.find((each) => each.accepts(event));
    if (coalescer === undefined) this.#context.outbox.emit(event);
    else this.#emit(coalescer.handle(event, nowMs));
  }

  /** Internal queries are not shown to the user, but they move the clock in the snapshot too. */
  recordQuery(lamportTime: bigint): void {
    const { clocks, snapshot } = this.#context;
    snapshot?.record({ kind: "query", lamportTime }, clocks.member.time);
  }

  nextDeadlineMs(): number {
    return this.#deadlineMs;
  }

  handleTimeout(nowMs: number): void {
    if (nowMs < this.#deadlineMs) return;
    for (const coalescer of this.#coalescers) this.#emit(coalescer.takeDue(nowMs));
  }

  /** On shutdown: gathered events are delivered now. */
  flush(): void {
    for (const coalescer of this.#coalescers) this.#emit(coalescer.flush());
  }

  /** Takes the result of each call of a coalescer. */
  #emit(events: readonly SerfEvent[]): void {
    this.#deadlineMs = Math.min(...this.#coalescers.map((each) => each.nextDeadlineMs()));
    for (const event of events) this.#context.outbox.emit(event);
  }
}
