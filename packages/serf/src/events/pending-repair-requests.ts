/**
 * The questions of a repair that have gone out in a datagram, and wait for their answers.
 *
 * A network may drop all datagrams or only long ones, and a member may accept no connections, which a long answer
 * needs. But a push/pull works on all of these. So a question without an answer is asked again in the same way: on
 * a connection that the asker opens, and that also brings the answer.
 */
import { TokenBucket } from "@x/swim/core/internal";
import type { SerfContext } from "../serf-context.ts";

/** This long a question waits for its answer. */
export const RESPONSE_TIMEOUT_MS = 1_000;
/** After a sender's death all members have the same gap, so each opens few connections. */
export const CONNECTIONS_PER_SECOND = 1;

/** A question that was sent. */
export interface PendingRepairRequest {
  readonly partner: string;
  readonly stamp: number;
  /** Called if no answer has come in time. */
  readonly unanswered: (nowMs: number) => void;
}

/** Notices the questions that stay unanswered, and limits how many are asked again. */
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

  /** @param stamp - 0 in the answer of an earlier release, which then stands for all questions to that member. */
  noteResponse(partner: string, stamp: number): void {
    for (const request of this.#pending) {
      const isMeant = request.partner === partner && (stamp === 0 || stamp === request.stamp);
      if (isMeant) this.#pending.delete(request);
    }
  }

  /** @returns whether a connection may be opened now. */
  takeConnection(nowMs: number): boolean {
    return this.#connections.take(nowMs);
  }
}
