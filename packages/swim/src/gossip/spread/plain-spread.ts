/**
 * Sends news only in regular rounds and on pings and acks, as the reference does.
 *
 * Source: SWIM §4.1; behaviour specification §7.
 */
import type { SpreadPolicy } from "../spread-policy.ts";

/** Adds nothing to the plain protocol. */
export class PlainSpread implements SpreadPolicy {
  readonly manyChangesMs: number = -Infinity;
  readonly pingMark = 0;
  readonly isEveryonePrompt = false;
  readonly takesFreshNews = false;

  newsQueued(): void {}
  userNewsQueued(): void {}
  userNewsRepeated(): void {}
  slowNewsQueued(): void {}
  joinServed(): void {}
  joinAnswered(): void {}
  pingReceived(): void {}
  pingMissed(): void {}

  roundsRestUntilMs(): number {
    return -Infinity;
  }

  roundBegins(): boolean {
    return true;
  }

  isOldNews(): boolean {
    return false;
  }
}
