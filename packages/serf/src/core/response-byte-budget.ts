/** Limits the bytes that other members can make this one send, with a question that is much shorter than its answer. */
import { TokenBucket } from "@x/swim/core/internal";
import { setBounded } from "./bounded-map.ts";

/** For one member, and for all together. */
export const MEMBER_BYTES_PER_SECOND: number = 2 * 1_048_576;
export const BYTES_PER_SECOND: number = 8 * 1_048_576;
/** A budget saves up the bytes of this time at most. */
const BURST_SECONDS = 0.2;
/** How many members have a budget; the latest ones. */
const MEMBER_LIMIT = 64;

/** A budget for each member that asks, and one for all. */
export class ResponseByteBudget {
  readonly #members = new Map<string, TokenBucket>();
  readonly #shared = bucket(BYTES_PER_SECOND);

  /** From this time on the member may get another answer. */
  paidMs(name: string): number {
    return Math.max(this.#members.get(name)?.paidMs ?? -Infinity, this.#shared.paidMs);
  }

  charge(name: string, bytes: number, nowMs: number): void {
    const member = this.#members.get(name) ?? bucket(MEMBER_BYTES_PER_SECOND);
    this.#members.delete(name);
    setBounded(this.#members, name, member, MEMBER_LIMIT);
    member.charge(bytes, nowMs);
    this.#shared.charge(bytes, nowMs);
  }
}

function bucket(bytesPerSecond: number): TokenBucket {
  return new TokenBucket(bytesPerSecond, { burst: bytesPerSecond * BURST_SECONDS });
}
