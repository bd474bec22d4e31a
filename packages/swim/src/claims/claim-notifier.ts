/**
 * Tells single members directly what they have missed, so that they can correct it.
 *
 * Deviation: the reference leaves this to gossip. But gossip about a member has ended by the time it can be
 * reached again, so it stays dead until the next exchange of state. And in a small cluster a refutation is sent
 * in four to eight packets. If they are lost, a member is declared dead that has refuted in time.
 */
import type { CoreContext } from "../core-context.ts";
import type { Dissemination } from "../gossip/dissemination.ts";
import type { Endpoint } from "../endpoint.ts";
import { TokenBucket } from "../core/token-bucket.ts";
import { encodeMessage, type AliveMessage } from "../wire/index.ts";

const NOTIFICATIONS_PER_SECOND = 20;

/** Sends reminders, a limited number per second. */
export class ClaimNotifier {
  readonly #context: CoreContext;
  readonly #dissemination: Dissemination;
  readonly #tokens = new TokenBucket(NOTIFICATIONS_PER_SECOND);

  constructor(context: CoreContext, dissemination: Dissemination) {
    this.#context = context;
    this.#dissemination = dissemination;
  }

  /**
   * Tells a member that we do not consider it alive. It can then refute.
   *
   * @param endpoint - where it is, if not at the address of its record.
   */
  notifyAccused(row: number, nowMs: number, endpoint?: Endpoint): void {
    const { options, table } = this.#context;
    const state = table.state(row);
    if (state === "alive" || !this.#tokens.take(nowMs)) return;
    const record = table.record(row);
    const kind = state === "suspect" ? "suspect" : "dead";
    const from = state === "left" ? record.name : options.name;
    const claim = { kind, incarnation: table.incarnation(row), node: record.name, from } as const;
    if (endpoint === undefined) this.#dissemination.sendToMember(record, [encodeMessage(claim)]);
    else this.#dissemination.sendWithoutPiggyback(endpoint, encodeMessage(claim));
  }

  /** Shows a member what is claimed about it. If that is wrong, it refutes. */
  echoAliveClaim(row: number, claim: AliveMessage, nowMs: number): void {
    if (!this.#tokens.take(nowMs)) return;
    this.#dissemination.sendToMember(this.#context.table.record(row), [encodeMessage(claim)]);
  }

  /** Sends our refutation again to a member that still accuses us. */
  resendRefutation(accuser: string, refutation: AliveMessage, nowMs: number): void {
    if (this.#tokens.take(nowMs)) this.sendRefutation(accuser, refutation);
  }

  /** Sends our refutation to the accuser, even if we consider it dead. */
  sendRefutation(accuser: string, refutation: AliveMessage): void {
    const { options, table } = this.#context;
    const row = table.find(accuser);
    if (row === undefined || accuser === options.name || table.state(row) === "left") return;
    this.#dissemination.sendToMember(table.record(row), [encodeMessage(refutation)]);
  }
}
