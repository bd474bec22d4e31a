/**
 * Read-your-writes ordering for one RPC connection: a member list waits for the `join` and `tags`
 * commands that were sent before it. No other command waits, not even for a waiting list.
 *
 * Deviation: HashiCorp Serf runs all commands of a connection sequentially, so one silent seed
 * delays every later command by 10 s.
 */
import type { ConnectionDirective } from "./connection-directive.ts";

/**
 * How long after its start a command can delay a member list. A join takes longer only if a seed is
 * silent, and by then the other seeds have responded.
 */
const CHANGE_WAIT_MS = 1_500;

/** A command for the driver to run. */
type RunDirective = Extract<ConnectionDirective, { kind: "run" }>;

type Entry =
  | { readonly kind: "change"; readonly seq: bigint; readonly untilMs: number }
  | { readonly kind: "list"; readonly directive: RunDirective };

/** Holds member lists until the changes before them have finished or timed out. */
export class MemberListGate {
  /** Unanswered commands in request order. The connection's `inFlightLimit` bounds their number. */
  readonly #entries: Entry[] = [];

  /** Notes a command, and returns whether it must wait until `takeReady` returns it. */
  holds(directive: RunDirective, nowMs: number): boolean {
    const { seq, request } = directive;
    if (request.command === "join" || request.command === "tags")
      this.#entries.push({ kind: "change", seq, untilMs: nowMs + CHANGE_WAIT_MS });
    const isList = request.command === "members" || request.command === "members-filtered";
    if (!isList || this.#entries.length === 0) return false;
    this.#entries.push({ kind: "list", directive });
    return true;
  }

  noteReply(seq: bigint): void {
    const index = this.#entries.findIndex((entry) => entry.kind === "change" && entry.seq === seq);
    if (index >= 0) this.#entries.splice(index, 1);
  }

  /** Returns the time at which the oldest change stops delaying lists, or `Infinity`. */
  nextDeadlineMs(): number {
    const [first] = this.#entries;
    return first?.kind === "change" ? first.untilMs : Infinity;
  }

  /** Removes the lists that need not wait any longer. Changes time out only if `nowMs` is given. */
  takeReady(nowMs: number = -Infinity): RunDirective[] {
    const ready: RunDirective[] = [];
    while (this.#entries.length > 0) {
      const [first] = this.#entries;
      if (first?.kind === "list") ready.push(first.directive);
      else if (this.nextDeadlineMs() > nowMs) break;
      this.#entries.shift();
    }
    return ready;
  }
}
