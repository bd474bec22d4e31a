/**
 * Calls a member that is said to be back, but whose claim is not newer than its death.
 *
 * If it has really restarted, it gets a reminder and refutes. Both are datagrams. Where those do not arrive, an
 * exchange of state does the same: the first one tells the member of its death, and the next one brings its
 * refutation. If the claim was only hearsay, nobody answers.
 *
 * Deviation: the reference believes such a claim, so it has nothing to check.
 */
import type { ClaimChannel } from "../claims/rejected-alive-handler.ts";
import type { CoreContext } from "../core-context.ts";
import { TokenBucket } from "../core/token-bucket.ts";
import type { ExchangePartner, PushPull } from "./push-pull.ts";

/** A member that was away may have old claims about very many. */
const PUSH_PULLS_PER_SECOND = 5;
/** The datagrams get this share of `probeTimeoutMs`, and then mostly no call is needed. */
const DELAY_FRACTION = 1 / 5;

/** Plans at most one call for each name. */
export class RejoinVerifier {
  readonly #context: CoreContext;
  readonly #pushPull: PushPull;
  readonly #tokens = new TokenBucket(PUSH_PULLS_PER_SECOND);
  /** Each has a row in the table, so `memberLimit` holds. */
  readonly #scheduled = new Set<string>();

  constructor(context: CoreContext, pushPull: PushPull) {
    this.#context = context;
    this.#pushPull = pushPull;
  }

  schedule(member: ExchangePartner, channel: ClaimChannel, nowMs: number): void {
    const { options, random, table, timers } = this.#context;
    if (this.#scheduled.has(member.name)) return;
    this.#scheduled.add(member.name);
    // The first call that succeeds makes those of all other members needless.
    const jitterFactor = channel === "state" ? 1 : 1 + (random() * table.liveCount) / 2;
    timers.set(nowMs + jitterFactor * DELAY_FRACTION * options.probeTimeoutMs, (dueMs) => {
      this.#scheduled.delete(member.name);
      const row = table.find(member.name);
      if (row === undefined || table.isLive(row) || !this.#tokens.take(dueMs)) return;
      // If the answer has the old claim again, merging it plans the next call.
      this.#pushPull.exchange(member, false, dueMs, () => {});
    });
  }
}
