/**
 * A *newcomer* has just joined, and its *seed* is the member that it has joined through.
 *
 * A newcomer has the state of its seed. But it is not yet in the rings of the others, so news that is on its way
 * passes it by. For a moment the seed therefore sends it a copy of each fast round.
 *
 * So those that join together learn of each other from their seed, and their own gossip about joins can wait.
 * Afterwards they send it as often as always, in case packets were lost or the seed is a plain member.
 *
 * Benefit: 16 agents that join at once send 300 datagrams instead of 480, and agree a third sooner.
 *
 * Deviation: in the reference a newcomer is a member like any other.
 */
import type { MemberTable } from "../../members/member-table.ts";

/** How long the gossip of a newcomer waits. */
const WAIT_MS = 500;
/** How long it gets copies. That is longer, because the rounds of its seed may pause (`many-changes.ts`). */
const COPIES_MS = 750;
/** Only so many get copies, the latest ones. So in a larger cluster no newcomer waits. */
const MOST_NEWCOMERS = 48;

/** The newcomers of one member, and whether it is one itself. */
export class Newcomers {
  readonly #table: MemberTable;
  /** Oldest first. */
  #joins: readonly { readonly name: string; readonly atMs: number }[] = [];
  #waitUntilMs = -Infinity;

  constructor(table: MemberTable) {
    this.#table = table;
  }

  /** The member of this row has joined through us. Our own seed does not know it, so we cannot wait. */
  add(row: number, nowMs: number): void {
    const { name } = this.#table.record(row);
    const others = this.#joins.filter((join) => join.name !== name);
    this.#joins = [...others, { name, atMs: nowMs }].slice(-MOST_NEWCOMERS);
    this.endWait();
  }

  /** The rows of our newcomers. One that has restarted may still count as dead. */
  rows(nowMs: number): number[] {
    this.#joins = this.#joins.filter(({ atMs }) => nowMs - atMs <= COPIES_MS);
    return this.#joins.flatMap(({ name }) => this.#table.find(name) ?? []);
  }

  /** A seed has answered us. If we know others already, they depend on our gossip. */
  noteOwnJoin(nowMs: number): void {
    this.#waitUntilMs = this.#table.size === 1 ? nowMs + WAIT_MS : -Infinity;
  }

  /** There is news that must not wait. */
  endWait(): void {
    this.#waitUntilMs = -Infinity;
  }

  /** Until when our gossip waits; a time in the past if it does not. */
  get waitUntilMs(): number {
    return this.#table.size <= MOST_NEWCOMERS ? this.#waitUntilMs : -Infinity;
  }
}
