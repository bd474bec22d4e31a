/**
 * Verifies RPC tokens with a constant-time comparison. Failures are delayed with exponential
 * backoff to slow down brute-force attacks.
 *
 * Source: RPC specification §4 (auth) and §15 (weaknesses of HashiCorp Serf).
 */
import { createHash, timingSafeEqual } from "node:crypto";
import type { Access } from "../requests/services-token-access.ts";

/** The delay after the first failed attempt. It doubles with each further failure. */
export const FIRST_DELAY_MS = 50;
/** The longest delay. */
export const DELAY_LIMIT_MS = 2_000;
/** The backoff resets after this long without a failed attempt. */
export const BACKOFF_RESET_MS = 10_000;

export class Authenticator {
  readonly #authKey: string;
  readonly #servicesToken: string;
  /** Whether the agent has a key. If not, clients must send an empty one. */
  readonly isRequired: boolean;
  #failureCount = 0;
  #lastFailureMs = -Infinity;

  /** @param servicesToken - an additional, restricted token. An empty string disables it. */
  constructor(authKey: string, servicesToken = "") {
    this.#servicesToken = servicesToken;
    this.isRequired = authKey !== "";
    this.#authKey = authKey;
  }

  /**
   * Digests of equal length are compared, so the time does not depend on the key's length.
   *
   * @returns what the key allows; `undefined` if it is wrong.
   */
  accessOf(authKey: string): Access | undefined {
    // Without a key there is no secret to protect.
    if (!this.isRequired) return authKey === "" ? "full" : undefined;
    const given = sha256(authKey);
    if (timingSafeEqual(sha256(this.#authKey), given)) return "full";
    const isForServices = timingSafeEqual(sha256(this.#servicesToken), given);
    return isForServices && authKey !== "" ? "services" : undefined;
  }

  /**
   * Counts a wrong key from any connection.
   *
   * @returns how many milliseconds to delay the answer. A correct key is always answered at once.
   */
  failureDelayMs(nowMs: number): number {
    if (!this.isRequired) return 0;
    if (nowMs - this.#lastFailureMs >= BACKOFF_RESET_MS) this.#failureCount = 0;
    this.#lastFailureMs = nowMs;
    const delayMs = Math.min(DELAY_LIMIT_MS, FIRST_DELAY_MS * 2 ** this.#failureCount);
    this.#failureCount = Math.min(this.#failureCount + 1, 16);
    return delayMs;
  }
}

function sha256(text: string): Uint8Array {
  return createHash("sha256").update(text, "utf8").digest();
}
