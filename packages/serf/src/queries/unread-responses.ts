/**
 * Tracks the responses that are on their way over TCP or to this member itself. A leave waits for
 * them, because it would overtake them, and the requester would then take the request to another
 * member.
 */
import type { SerfContext } from "../serf-context.ts";

/** The wait ends if no response is read for this long, because the requesters may be gone. */
const STALL_LIMIT_MS = 2_000;

interface UnreadResponse {
  onRead?: () => void;
}

/** The responses that their requesters have yet to read. */
export class UnreadResponses {
  readonly #context: SerfContext;
  readonly #responses = new Set<UnreadResponse>();

  constructor(context: SerfContext) {
    this.#context = context;
  }

  get isEmpty(): boolean {
    return this.#responses.size === 0;
  }

  /** Tracks a response. Call the result when the response has been read, or could not be sent. */
  add(): () => void {
    const response: UnreadResponse = {};
    this.#responses.add(response);
    return () => {
      this.#responses.delete(response);
      response.onRead?.();
    };
  }

  /** Waits for the responses that are unread now. Later ones do not extend the wait. */
  waitUntilRead(settled: () => void): void {
    if (this.isEmpty) return settled();
    const { timers, nowMs } = this.#context;
    const awaited = new Set(this.#responses);
    const timer = timers.set(nowMs + STALL_LIMIT_MS, () => {
      awaited.clear();
      settled();
    });
    for (const response of awaited) {
      response.onRead = () => {
        if (!awaited.delete(response)) return;
        timers.move(timer, this.#context.nowMs + (awaited.size > 0 ? STALL_LIMIT_MS : 0));
      };
    }
  }
}
