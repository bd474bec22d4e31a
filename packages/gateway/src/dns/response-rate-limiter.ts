/**
 * Limits the answers over UDP to other networks. Anybody can forge the sender of a datagram, and
 * so direct long answers at somebody else.
 *
 * It counts per second instead of using a `TokenBucket` for each network. So it can forget all
 * networks each second: forged senders can neither fill its memory, nor push out a victim's count.
 */
import { addressBytes, canonicalAddress } from "@x/swim/wire/internal";
import { dnsLimits } from "./dns-limits.ts";

const PERIOD_MS = 1_000;

export class ResponseRateLimiter {
  /** The answers and referrals of each network in this period. It has at most `farTotal` entries. */
  readonly #counts = new Map<string, number>();
  #totalCount = 0;
  #startMs = Number.NEGATIVE_INFINITY;

  /**
   * Counts a question.
   *
   * @param nowMs - monotonic milliseconds.
   * @returns how it is answered; `undefined` = not at all.
   */
  admit(address: string, nowMs: number): "far" | "referral" | undefined {
    if (nowMs - this.#startMs >= PERIOD_MS) {
      this.#startMs = nowMs;
      this.#counts.clear();
      this.#totalCount = 0;
    }
    const { farAnswers, farReferrals, farTotal } = dnsLimits;
    const network = networkOf(address);
    const count = this.#counts.get(network) ?? 0;
    if (count >= farAnswers + farReferrals || this.#totalCount >= farTotal) return undefined;
    this.#counts.set(network, count + 1);
    this.#totalCount += 1;
    return count < farAnswers ? "far" : "referral";
  }
}

/** The first 24 bits of an IPv4 address, or 56 of an IPv6 address: what one site usually has. */
function networkOf(address: string): string {
  const bytes = canonicalAddress(addressBytes(address));
  return bytes.subarray(0, bytes.length === 4 ? 3 : 7).join();
}
