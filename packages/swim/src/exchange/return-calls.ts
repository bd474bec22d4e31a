/**
 * Calls a member that is said to be back, but whose claim is not newer than its death.
 *
 * If it has really restarted, it gets a reminder and refutes. Both are datagrams. Where those do not arrive, an
 * exchange of state does the same: the first one tells the member of its death, and the next one brings its
 * refutation. If the claim was only hearsay, nobody answers.
 *
 * Deviation: the reference believes such a claim, so it has nothing to check.
 */
import type { HeardIn } from "../claims/refused-returns.ts";
import type { CoreContext } from "../core-context.ts";
import { TokenBucket } from "../core/token-bucket.ts";
import type { ExchangePartner, PushPull } from "./push-pull.ts";

/** A member that was away may have old claims about very many. */
const CALLS_PER_SECOND = 5;
/** The datagrams get this share of `probeTimeoutMs`, and then mostly no call is needed. */
const WAIT_SHARE = 1 / 5;

/** Plans at most one call for each name. */
export class ReturnCalls {
  readonly #context: CoreContext;
  readonly #pushPull: PushPull;
  readonly #tokens = new TokenBucket(CALLS_PER_SECOND);
  /** Each has a row in the table, so `memberLimit` holds. */
  readonly #planned = new Set<string>();

  constructor(context: CoreContext, pushPull: PushPull) {
    this.#context = context;
    this.#pushPull = pushPull;
  }

  plan(member: ExchangePartner, heardIn: HeardIn, nowMs: number): void {
    const { options, random, table, timers } = this.#context;
    if (this.#planned.has(member.name)) return;
    this.#planned.add(member.name);
    // The first call that succeeds makes those of all other members needless.
    const turn = heardIn === "state" ? 1 : 1 + (random() * table.liveCount) / 2;
    timers.set(nowMs + turn * WAIT_SHARE * options.probeTimeoutMs, (dueMs) => {
      this.#planned.delete(member.name);
      const row = table.find(member.name);
      if (row === undefined || table.isLive(row) || !this.#tokens.take(dueMs)) return;
      // If the answer has the old claim again, merging it plans the next call.
      this.#pushPull.exchange(member, false, dueMs, () => {});
    });
  }
}
