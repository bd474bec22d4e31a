/**
 * Tries to close the gaps in the times of user events (`event-gaps.ts`), and reports those that stay.
 *
 * Gossip gets one round to close a gap. Then this member asks another one of ours in every round
 * (`event-repair.ts`). After some more rounds it also exchanges its state, which works with members of the
 * reference too. In the end it gives up. It reports a loss only if the gap is confirmed, or if it would refuse
 * the events by now.
 *
 * Deviation: the reference waits for the next regular exchange, up to 30 s in a small cluster and minutes in a
 * large one, and does not notice a loss.
 */
import type { SerfContext } from "../serf-context.ts";
import type { TimeRange } from "../wire/repair-codec.ts";
import { GAP_LIMIT, type EventGaps } from "./event-gaps.ts";
import type { EventLog } from "./event-log.ts";
import type { EventRepair } from "./event-repair.ts";

/** After this many rounds, state is exchanged. */
const EXCHANGE_AFTER_ROUNDS = 8;
/** Then the gap is given up. That is time for an exchange even if there was one a moment before. */
const GIVE_UP_AFTER_ROUNDS = 100;
/** The length of a round in a member without gossip rounds. */
const DEFAULT_ROUND_MS = 200;

/** What the watch reads and calls. */
export interface GapWatchParts {
  readonly gaps: EventGaps;
  readonly log: EventLog;
  readonly repair: EventRepair;
}

/** See the head of this file. */
export class GapWatch {
  readonly #context: SerfContext;
  readonly #parts: GapWatchParts;
  readonly #roundMs: number;
  #isWatching = false;
  /** An exchange was requested for all gaps that were open at this time. */
  #exchangedForMs = -Infinity;
  /** All times that others have withheld since the open gaps began. */
  #excused: TimeRange | undefined;

  constructor(context: SerfContext, parts: GapWatchParts) {
    this.#context = context;
    this.#parts = parts;
    this.#roundMs = context.options.swim.gossipIntervalMs || DEFAULT_ROUND_MS;
  }

  /** Another member used these times before it met this one (`members/shared-past.ts`). They are no loss. */
  excuse(ranges: readonly TimeRange[]): void {
    for (const { first, last } of ranges) {
      const known = this.#excused ?? { first, last };
      this.#excused = { first: earlier(first, known.first), last: later(last, known.last) };
    }
  }

  /** Call it after gaps may have opened. */
  watch(nowMs: number): void {
    const { length } = this.#parts.gaps.open;
    if (length > GAP_LIMIT) this.#giveUp(-Infinity);
    if (length === 0) this.#excused = undefined;
    if (length === 0 || this.#isWatching) return;
    this.#isWatching = true;
    this.#context.timers.set(nowMs + this.#roundMs, (dueMs) => {
      this.#isWatching = false;
      this.#giveUp(dueMs - GIVE_UP_AFTER_ROUNDS * this.#roundMs);
      this.#fetch(dueMs);
      this.watch(dueMs);
    });
  }

  #fetch(nowMs: number): void {
    const { gaps, repair } = this.#parts;
    const openFor = (rounds: number): EventGaps["open"] =>
      gaps.open.filter(({ sinceMs }) => sinceMs + rounds * this.#roundMs <= nowMs);
    repair.ask(openFor(1), nowMs);
    const youngestMs = openFor(EXCHANGE_AFTER_ROUNDS).at(-1)?.sinceMs ?? -Infinity;
    if (youngestMs <= this.#exchangedForMs) return;
    this.#exchangedForMs = youngestMs;
    this.#context.swim.requestRepair(nowMs);
  }

  #giveUp(sinceMs: number): void {
    const { gaps, log } = this.#parts;
    let count = 0;
    for (const gap of gaps.takeOlder(sinceMs)) {
      if (!gap.isConfirmed && gap.first >= log.floor) continue;
      count += Number(gap.last - gap.first) + 1 - commonCount(gap, this.#excused);
    }
    this.#context.reportLostEvents("missed", count);
  }
}

/** How many times are in both ranges. */
function commonCount(a: TimeRange, b: TimeRange | undefined): number {
  return b ? Math.max(0, Number(earlier(a.last, b.last) - later(a.first, b.first)) + 1) : 0;
}

function earlier(a: bigint, b: bigint): bigint {
  return a < b ? a : b;
}

function later(a: bigint, b: bigint): bigint {
  return a > b ? a : b;
}
