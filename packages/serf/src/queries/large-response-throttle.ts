/**
 * Sends the long answers that every member gives by itself, such as its document, within a budget of bytes.
 *
 * A short query brings such an answer, whatever the operator has configured. Honest readers may ask all at once, so an
 * answer beyond the budget waits for its turn, until the deadline of its query.
 */
import type { Timer } from "@x/swim/core/internal";
import { ResponseByteBudget } from "../core/response-byte-budget.ts";
import type { SerfContext } from "../serf-context.ts";

/** The most answers that wait for one member, and the most bytes that wait for all. */
export const WAITING_RESPONSE_LIMIT = 64;
export const WAITING_BYTES_LIMIT: number = 32 * 1_048_576;
/** How often waiting answers look at the budget. */
const POLL_INTERVAL_MS = 20;

/** An answer that may have to wait. */
export interface LargeResponse {
  readonly encoded: Uint8Array;
  readonly deadlineMs: number;
  readonly send: (nowMs: number) => void;
}

/** Lets the members take turns. */
export class LargeResponseThrottle {
  readonly #context: SerfContext;
  readonly #budget = new ResponseByteBudget();
  /** By asker, the one whose turn is next first. */
  readonly #waiting = new Map<string, LargeResponse[]>();
  #bytes = 0;
  #timer: Timer | undefined;

  constructor(context: SerfContext) {
    this.#context = context;
  }

  /** An answer that waits already is not added again. @returns false if there is no room. */
  offer(requester: string, response: LargeResponse, nowMs: number): boolean {
    const line = this.#waiting.get(requester) ?? [];
    if (line.some(({ encoded }) => encoded === response.encoded)) return true;
    const bytes = this.#bytes + response.encoded.length;
    if (line.length >= WAITING_RESPONSE_LIMIT || bytes > WAITING_BYTES_LIMIT) return false;
    this.#bytes = bytes;
    line.push(response);
    this.#waiting.set(requester, line);
    if (this.#timer?.isWaiting !== true) this.#sendDue(nowMs);
    return true;
  }

  #sendDue(nowMs: number): void {
    // An asker that has had its turn goes to the end, where this loop meets it again.
    for (const [requester, line] of this.#waiting) {
      const [response] = line;
      const isLate = response === undefined || nowMs > response.deadlineMs;
      if (!isLate && nowMs < this.#budget.paidMs(requester)) continue;
      line.shift();
      this.#bytes -= response?.encoded.length ?? 0;
      this.#waiting.delete(requester);
      if (line.length > 0) this.#waiting.set(requester, line);
      if (isLate) continue;
      this.#budget.charge(requester, response.encoded.length, nowMs);
      response.send(nowMs);
    }
    if (this.#waiting.size === 0) return;
    this.#timer = this.#context.timers.set(nowMs + POLL_INTERVAL_MS, (dueMs) =>
      this.#sendDue(dueMs),
    );
  }
}
