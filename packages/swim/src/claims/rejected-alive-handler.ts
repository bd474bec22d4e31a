/**
 * What happens to an alive claim that cannot change its record: it is not newer, or another address has the name.
 * Either the claim is hearsay, or the member has restarted. Then it must hear what stands against it, so that it can
 * refute.
 *
 * Read next: `claim-notifier.ts`, `pending-address-changes.ts`, `exchange/rejoin-verifier.ts`.
 */
import type { CoreContext } from "../core-context.ts";
import type { Endpoint } from "../endpoint.ts";
import { claimedMember } from "../members/self-description.ts";
import type { AliveMessage } from "../wire/index.ts";
import type { ClaimNotifier } from "./claim-notifier.ts";
import { PendingAddressChanges } from "./pending-address-changes.ts";

/** A claim in a state has reached this member alone; one in gossip may reach all. */
export type ClaimChannel = "state" | "gossip";

/** Finds out over TCP whether a member is back. */
export type VerifyRejoin = (
  member: { readonly name: string; readonly endpoint: Endpoint },
  channel: ClaimChannel,
  nowMs: number,
) => void;

/** Answers such claims. It never changes the table. */
export class RejectedAliveHandler {
  readonly addressChanges: PendingAddressChanges;
  readonly #context: CoreContext;
  readonly #notifier: ClaimNotifier;
  readonly #verifyRejoin: VerifyRejoin;

  constructor(context: CoreContext, notifier: ClaimNotifier, verifyRejoin: VerifyRejoin) {
    this.addressChanges = new PendingAddressChanges(context, notifier);
    this.#context = context;
    this.#notifier = notifier;
    this.#verifyRejoin = verifyRejoin;
  }

  /** The claim is not newer than the record. If the member is gone, the claim's address is told so. */
  handleStale(row: number, claim: AliveMessage, channel: ClaimChannel, nowMs: number): void {
    const { table } = this.#context;
    const record = table.record(row);
    if (table.isLive(row)) {
      // Two lives of the member have used one incarnation. Only a refutation makes all agree on its metadata.
      const hasConflictingMeta =
        claim.incarnation === table.incarnation(row) && !record.hasMeta(claim.meta);
      if (hasConflictingMeta) this.#notifier.echoAliveClaim(row, claim, nowMs);
      return;
    }
    const hasMoved = record.port !== claim.port || !record.hasAddress(claim.address);
    const { endpoint } = hasMoved ? claimedMember(claim) : record;
    this.#notifier.notifyAccused(row, nowMs, hasMoved ? endpoint : undefined);
    // While the news of a death spreads, old claims are the rule, and worth no call.
    if (!hasMoved && !table.tombstones.has(claim.node)) return;
    this.#verifyRejoin({ name: claim.node, endpoint }, channel, nowMs);
  }

  /** The claim has another address than the record, and may not replace it. */
  handleConflict(row: number, claim: AliveMessage, channel: ClaimChannel, nowMs: number): void {
    const { delegate, options, outbox, table } = this.#context;
    const existing = table.member(row);
    const other = claimedMember(claim);
    if (options.acceptNewAddress !== false && claim.node !== options.name) {
      // The record is dead, and only a greater incarnation is missing.
      if (!table.isLive(row)) return this.handleStale(row, claim, channel, nowMs);
      this.addressChanges.note(claim.node, other.endpoint);
    }
    const ends = { existing: existing.endpoint, other: other.endpoint };
    outbox.report({ kind: "name-conflict", name: claim.node, state: existing.state, ...ends });
    delegate.handleConflict?.(existing, other, nowMs);
  }
}
