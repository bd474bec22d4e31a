/**
 * What happens to an alive claim that cannot change its record: it is not newer, or another address has the name.
 * Either the claim is hearsay, or the member has restarted. Then it must hear what stands against it, so that it can
 * refute.
 *
 * Read next: `reminders.ts`, `successors.ts`, `exchange/return-calls.ts`.
 */
import type { CoreContext } from "../core-context.ts";
import type { Endpoint } from "../endpoint.ts";
import { claimedMember } from "../members/self-description.ts";
import type { AliveMessage } from "../wire/index.ts";
import type { Reminders } from "./reminders.ts";
import { Successors } from "./successors.ts";

/** A claim in a state has reached this member alone; one in gossip may reach all. */
export type HeardIn = "state" | "gossip";

/** Finds out over TCP whether a member is back. */
export type CallMember = (
  member: { readonly name: string; readonly endpoint: Endpoint },
  heardIn: HeardIn,
  nowMs: number,
) => void;

/** Answers such claims. It never changes the table. */
export class RefusedReturns {
  readonly successors: Successors;
  readonly #context: CoreContext;
  readonly #reminders: Reminders;
  readonly #call: CallMember;

  constructor(context: CoreContext, reminders: Reminders, call: CallMember) {
    this.successors = new Successors(context, reminders);
    this.#context = context;
    this.#reminders = reminders;
    this.#call = call;
  }

  /** The claim is not newer than the record. If the member is gone, the claim's address is told so. */
  handleOld(row: number, claim: AliveMessage, heardIn: HeardIn, nowMs: number): void {
    const { table } = this.#context;
    const record = table.record(row);
    if (table.isLive(row)) {
      // Two lives of the member have used one incarnation. Only a refutation makes all agree on its metadata.
      const isRival = claim.incarnation === table.incarnation(row) && !record.hasMeta(claim.meta);
      if (isRival) this.#reminders.show(row, claim, nowMs);
      return;
    }
    const hasMoved = record.port !== claim.port || !record.hasAddress(claim.address);
    const { endpoint } = hasMoved ? claimedMember(claim) : record;
    this.#reminders.remind(row, nowMs, hasMoved ? endpoint : undefined);
    // While the news of a death spreads, old claims are the rule, and worth no call.
    if (!hasMoved && !table.reaped.has(claim.node)) return;
    this.#call({ name: claim.node, endpoint }, heardIn, nowMs);
  }

  /** The claim has another address than the record, and may not replace it. */
  handleConflict(row: number, claim: AliveMessage, heardIn: HeardIn, nowMs: number): void {
    const { delegate, options, outbox, table } = this.#context;
    const existing = table.member(row);
    const other = claimedMember(claim);
    if (options.acceptNewAddress !== false && claim.node !== options.name) {
      // The record is dead, and only a greater incarnation is missing.
      if (!table.isLive(row)) return this.handleOld(row, claim, heardIn, nowMs);
      this.successors.note(claim.node, other.endpoint);
    }
    const ends = { existing: existing.endpoint, other: other.endpoint };
    outbox.report({ kind: "name-conflict", name: claim.node, state: existing.state, ...ends });
    delegate.handleConflict?.(existing, other, nowMs);
  }
}
