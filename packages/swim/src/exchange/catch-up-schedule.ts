/**
 * Schedules *catch-ups*: extra push/pulls that fetch the membership updates that a member missed.
 *
 * Members that join simultaneously can miss each other's alive messages. In a cluster of more than
 * 32 members, the next periodic push/pull can be minutes away. A new member therefore runs a
 * catch-up about a second after joining, and repeats it until two in a row find no new members.
 * Existing members also run a catch-up after a mass join
 * (`gossip/strategies/catch-up-trigger.ts`).
 *
 * A catch-up is not a full push/pull. Its request contains only the local record, since peers
 * already know the other records. Suspect records about peers are dropped from its response
 * (`withoutSuspects`).
 *
 * A catch-up therefore does not replace the next periodic push/pull. Failure detection needs the
 * suspect records in periodic push/pulls, which count as confirmations of a suspicion. In a mass
 * failure, probes alone would produce too few confirmations.
 *
 * In 40 simulations in which 300 members joined within 0.3 s, every run converged within 3 s.
 * Without catch-ups, one run in ten needed the next periodic push/pull, 2.5 minutes later.
 *
 * Deviation: memberlist waits for the next periodic push/pull.
 */
import { type PushPullMessage, WireState } from "../wire/index.ts";

/**
 * The minimum delay before a catch-up push/pull, which lets our alive message spread first. Jitter
 * can up to double the delay.
 */
const BASE_DELAY_MS = 800;
/** How long a catch-up push/pull waits after a burst of joins or accusations has ended. */
const QUIET_PERIOD_MS = 300;
/** The maximum jitter added to `QUIET_PERIOD_MS`, so that members do not all sync at once. */
const JITTER_MS = 400;
/**
 * The longest that bursts of joins or accusations can postpone a catch-up. If the periodic
 * push/pull interval is shorter, that interval is the limit.
 */
const MAX_DELAY_MS = 30_000;
/**
 * The time within which a catch-up push/pull normally starts, including jitter. If periodic
 * push/pulls are at least this frequent, no catch-up is needed.
 */
export const CATCH_UP_WITHIN_MS: number = 2 * BASE_DELAY_MS;
/** Catch-up ends after this many consecutive push/pulls that find no new members. */
const STABLE_EXCHANGES_REQUIRED = 2;

/**
 * Removes suspect records from a catch-up response. A record about the local member is kept, so
 * that the local member can refute the suspicion.
 *
 * Merging a suspect record counts as confirming the suspicion. After a partition, all members catch
 * up at about the same time. Their confirmations would cut every suspicion timeout to its minimum,
 * although nobody had probed the suspect again.
 */
export function withoutSuspects(response: PushPullMessage, localName: string): PushPullMessage {
  const nodes = response.nodes.filter(
    ({ name, state }) => state !== WireState.suspect || name === localName,
  );
  return { ...response, nodes };
}

export class CatchUpSchedule {
  readonly #random: () => number;
  /** The time at which the pending catch-up was requested, if there is one. */
  #requestedMs: number | undefined;
  #exchangesLeft = 0;
  /**
   * A random value in [0, 1) that sets the jitter for both `BASE_DELAY_MS` and `QUIET_PERIOD_MS`.
   */
  #jitterFraction = 0;

  constructor(random: () => number) {
    this.#random = random;
  }

  /** Requests a catch-up and returns its earliest start time. */
  request(nowMs: number): number {
    this.#requestedMs ??= nowMs;
    this.#jitterFraction = this.#random();
    return nowMs + BASE_DELAY_MS * (1 + this.#jitterFraction);
  }

  /**
   * Returns the time at which the pending catch-up may start, which may be in the past.
   *
   * @param lastBurstMs - the time of the latest burst of joins or accusations.
   * @param intervalMs - the periodic push/pull interval.
   */
  readyMs(nowMs: number, lastBurstMs: number, intervalMs: number): number {
    const sinceMs = this.#requestedMs ?? nowMs;
    if (nowMs - sinceMs >= Math.min(MAX_DELAY_MS, intervalMs)) return nowMs;
    return lastBurstMs + QUIET_PERIOD_MS + JITTER_MS * this.#jitterFraction;
  }

  /** Marks the pending catch-up as started. */
  begin(): void {
    this.#requestedMs = undefined;
  }

  /** Records the result of a join or catch-up, and returns whether to catch up again. */
  end(hasFoundNewMembers: boolean): boolean {
    this.#exchangesLeft = hasFoundNewMembers ? STABLE_EXCHANGES_REQUIRED : this.#exchangesLeft - 1;
    return this.#exchangesLeft > 0;
  }
}
