/**
 * Timeouts and TCP fallback for anti-entropy requests.
 *
 * The network may drop datagrams, or the requester may not accept the inbound connection that a
 * large response needs. A retry avoids both problems in the same way as push/pull: the requester
 * opens a TCP connection and reads the response from it.
 */
import { TokenBucket } from "@x/swim/core/internal";
import type { SerfContext } from "../serf-context.ts";

export const RESPONSE_TIMEOUT_MS = 1_000;
/**
 * The rate limit for TCP retries. It is low because all members retry at once when a sender dies.
 */
export const CONNECTIONS_PER_SECOND = 1;

export interface PendingRepairRequest {
  readonly partner: string;
  readonly stamp: number;
  /** Called if the request times out. */
  readonly unanswered: (nowMs: number) => void;
}

/** Detects request timeouts, and rate-limits the retries. */
export class PendingRepairRequests {
  readonly #context: SerfContext;
  readonly #pending = new Set<PendingRepairRequest>();
  readonly #connections = new TokenBucket(CONNECTIONS_PER_SECOND, { burst: 2 });

  constructor(context: SerfContext) {
    this.#context = context;
  }

  add(request: PendingRepairRequest, nowMs: number): void {
    this.#pending.add(request);
    this.#context.timers.set(nowMs + RESPONSE_TIMEOUT_MS, (dueMs) => {
      if (this.#pending.delete(request)) request.unanswered(dueMs);
    });
  }

  /**
   * Marks the request with this partner and timestamp as complete, so that it does not time out.
   * Earlier releases respond with a `stamp` of 0, which matches every request to that partner.
   */
  noteResponse(partner: string, stamp: number): void {
    for (const request of this.#pending) {
      const isMatch = request.partner === partner && (stamp === 0 || stamp === request.stamp);
      if (isMatch) this.#pending.delete(request);
    }
  }

  /**
   * Takes a token from the rate limit for TCP retries.
   *
   * @returns whether a connection may be opened now.
   */
  takeConnection(nowMs: number): boolean {
    return this.#connections.take(nowMs);
  }
}
