/**
 * Sends news only in regular rounds and on pings and acks, as the reference does.
 *
 * This is not the reference's protocol. Our rules outside the policy still apply: which news goes first, what
 * a suspect is told, and the others that DEVIATIONS.md lists.
 *
 * Source: SWIM §4.1; behaviour specification §7.
 */
import type { SpreadPolicy } from "../spread-policy.ts";

/** Adds nothing to rounds, pings and acks. */
export class PlainSpread implements SpreadPolicy {
  readonly muchNewsMs: number = -Infinity;
  readonly takesFreshNews = false;

  newsQueued(): void {}
  userNewsQueued(): void {}
  packetReceived(): void {}

  roundBegins(): boolean {
    return true;
  }
}
