/**
 * Detects that the consumer is isolated, and tracks the members that may count as failed only
 * because of that isolation.
 *
 * A member qualifies if it was still only suspected when the consumer lost its last peer. A member
 * that had already failed does not, because it may be a primary that has just been replaced. A
 * missing member qualifies only while the consumer is alone. Otherwise, every ordinary restart would
 * briefly revive such a primary.
 */
import type { TaggedMember } from "../instance/instance.ts";
import { Deadlines } from "./deadlines.ts";
import type { CatalogueMemberTable } from "./member-table.ts";

/** How long the other members have to refute their failures, once the first peer has responded. */
const RECOVERY_MS = 10_000;

/** The isolation state of one catalogue. It adds its changes to those of the member table. */
export class Isolation<Member extends TaggedMember> {
  readonly #members: CatalogueMemberTable<Member>;
  readonly #suspectedAlone = new Set<string>();
  /** The members in `#suspectedAlone` that have no deadline, because no peer has responded yet. */
  readonly #awaitingPeer = new Set<string>();
  readonly #deadlines = new Deadlines();

  constructor(members: CatalogueMemberTable<Member>) {
    this.#members = members;
  }

  /**
   * Whether all other members are gone or suspected. Suspected members count as gone because a
   * partitioned agent declares its peers failed only one at a time, so waiting for every failure
   * would detect the partition late.
   */
  get isAlone(): boolean {
    const { responsive, self } = this.#members;
    return self !== "" && responsive.size === (responsive.has(self) ? 1 : 0);
  }

  /** When `expire` should next be called. */
  get nextMs(): number {
    return this.#deadlines.nextMs;
  }

  /** Whether the isolation may be the only reason why this member counts as failed. */
  explains(name: string): boolean {
    return this.#suspectedAlone.has(name) || (this.isAlone && this.#members.missing.has(name));
  }

  /** Whether the member was only suspected when the consumer became alone, and that still counts. */
  wasSuspectedAlone(name: string): boolean {
    return this.#suspectedAlone.has(name);
  }

  /** Sets the result of `wasSuspectedAlone`, and cancels the member's deadline. */
  setSuspectedAlone(name: string, wasSuspectedAlone: boolean): void {
    if (this.#suspectedAlone.has(name) !== wasSuspectedAlone) this.#noteChange(name);
    this.#deadlines.set(name, Infinity);
    for (const names of [this.#suspectedAlone, this.#awaitingPeer]) {
      if (wasSuspectedAlone) names.add(name);
      else names.delete(name);
    }
  }

  /** Call this after each membership update. `wasAlone` is the value of `isAlone` before it. */
  observe({ wasAlone }: { readonly wasAlone: boolean }, nowMs: number): void {
    if (!this.isAlone) {
      for (const name of this.#awaitingPeer) this.#deadlines.set(name, nowMs + RECOVERY_MS);
      this.#awaitingPeer.clear();
    } else if (!wasAlone) {
      for (const name of this.#members.suspects) this.setSuspectedAlone(name, true);
    }
  }

  /** Drops the members that have not recovered in time. */
  expire(nowMs: number): void {
    if (nowMs < this.nextMs) return;
    for (const name of this.#deadlines.take(nowMs)) this.setSuspectedAlone(name, false);
  }

  /** Follows the member table's pending changes. Call this before they are published. */
  reconcile(): void {
    const members = this.#members;
    for (const name of members.change.members) {
      const isMissing = members.missing.has(name);
      // A failed member keeps its instances when it goes missing, so nothing else reports them.
      if (isMissing && this.isAlone) this.#noteChange(name);
      if (!this.#suspectedAlone.has(name)) continue;
      // Once a member has recovered, the isolation does not explain its next failure.
      const isUnreachable = members.get(name)?.failedMs !== undefined || members.isSuspected(name);
      if (isMissing || !isUnreachable) this.setSuspectedAlone(name, false);
    }
  }

  /** Wakes blocking queries and replicas, although the member's record stays the same. */
  #noteChange(name: string): void {
    const { change } = this.#members;
    const entry = this.#members.get(name);
    if (entry?.failedMs === undefined) return;
    change.members.add(name);
    for (const { service } of entry.instances) change.services.add(service.toLowerCase());
  }
}
