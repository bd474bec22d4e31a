/**
 * Sends membership messages directly to a member that appears to have missed them.
 *
 * Deviation: memberlist relies on gossip alone, which leaves two gaps:
 *
 * - When an unreachable member recovers, gossip about its death has already stopped. The member
 *   cannot refute, and stays dead until the next push/pull.
 * - In a small cluster, a refutation is sent in only four to eight packets. If these are lost, the
 *   member is declared dead even though it refuted in time.
 */
import type { CoreContext } from "../core-context.ts";
import type { Dissemination } from "../gossip/dissemination.ts";
import type { Endpoint } from "../support/endpoint.ts";
import { TokenBucket } from "../support/token-bucket.ts";
import { encodeMessage, type AliveMessage } from "../wire/index.ts";

const NOTIFICATIONS_PER_SECOND = 20;

/** Sends accusations, refutations and alive claims directly to one member, with a rate limit. */
export class ClaimNotifier {
  readonly #context: CoreContext;
  readonly #dissemination: Dissemination;
  readonly #tokens = new TokenBucket(NOTIFICATIONS_PER_SECOND);

  constructor(context: CoreContext, dissemination: Dissemination) {
    this.#context = context;
    this.#dissemination = dissemination;
  }

  /**
   * Notifies a member that it is marked as suspect, dead or left, so that it can refute.
   *
   * @param endpoint - overrides the address in the member's record.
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

  /** Sends an alive claim to the member it describes, which refutes the claim if it is wrong. */
  echoAliveClaim(row: number, claim: AliveMessage, nowMs: number): void {
    if (!this.#tokens.take(nowMs)) return;
    this.#dissemination.sendToMember(this.#context.table.record(row), [encodeMessage(claim)]);
  }

  /** Sends our refutation again to a member that still accuses us. */
  resendRefutation(accuser: string, refutation: AliveMessage, nowMs: number): void {
    if (this.#tokens.take(nowMs)) this.sendRefutation(accuser, refutation);
  }

  /** Sends our refutation to the accuser, even if we consider the accuser dead. */
  sendRefutation(accuser: string, refutation: AliveMessage): void {
    const { options, table } = this.#context;
    const row = table.find(accuser);
    if (row === undefined || accuser === options.name || table.state(row) === "left") return;
    this.#dissemination.sendToMember(table.record(row), [encodeMessage(refutation)]);
  }
}
