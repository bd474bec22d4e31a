/**
 * Verifies RPC tokens with a constant-time comparison. Failures are delayed with exponential
 * backoff to slow down brute-force attacks.
 *
 * Source: RPC specification §4 (auth) and §14 (weaknesses of HashiCorp Serf).
 */
import { createHash, timingSafeEqual } from "node:crypto";
import type { Access } from "../requests/services-token-access.ts";

/** The delay after the first failed attempt. It doubles with each further failure. */
const FIRST_DELAY_MS = 50;
/** The maximum delay before the response to a failed attempt. */
export const DELAY_LIMIT_MS = 2_000;
/** The backoff resets after this long without a failed attempt. */
export const BACKOFF_RESET_MS = 10_000;

export class Authenticator {
  readonly #authKey: string;
  readonly #servicesToken: string;
  /**
   * Whether the agent has an RPC token. If not, `auth` is optional and only accepts an empty token.
   */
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
   * Returns the access level that a token grants, or `undefined` if the token is wrong. Tokens are
   * compared by their SHA-256 digests, which all have the same length, so that timing does not
   * reveal the length of the correct token.
   */
  accessOf(authKey: string): Access | undefined {
    // If the agent has no token, there is no secret to leak, so a plain comparison is safe.
    if (!this.isRequired) return authKey === "" ? "full" : undefined;
    const given = sha256(authKey);
    if (timingSafeEqual(sha256(this.#authKey), given)) return "full";
    const isForServices = timingSafeEqual(sha256(this.#servicesToken), given);
    return isForServices && authKey !== "" ? "services" : undefined;
  }

  /**
   * Records a failed attempt. All connections share the backoff, but it never delays a client that
   * sends a correct token.
   *
   * @returns the number of milliseconds by which to delay the error response.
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
