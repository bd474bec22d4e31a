/** Decides when and how a missing service document is requested next. */

/** The delay before the first retry. It doubles after each failure. */
const INITIAL_BACKOFF_MS = 250;
const MAX_BACKOFF_MS = 8_000;
/**
 * The retry delay for a document that arrived but that the catalogue rejected. A retry can succeed
 * if the cause was a full document cache.
 */
const REJECTED_BACKOFF_MS = 60_000;

/** The retry state of one missing document. */
export interface FetchSchedule {
  /** When the next attempt is due, or `Infinity` while an attempt is in progress. */
  readonly dueMs: number;
  /** How many attempts to fetch the document from an announcing member have ended. */
  readonly failureCount: number;
  /** Whether the next attempt asks other members to relay the response. */
  readonly usesRelays: boolean;
  readonly hasQueriedLocalAgent: boolean;
}

/** The state of a document before its first outcome, which is `announced`. */
export const INITIAL_SCHEDULE: FetchSchedule = {
  dueMs: 0,
  failureCount: 0,
  usesRelays: false,
  hasQueriedLocalAgent: false,
};

/** The end of an attempt. */
interface EndedAttempt {
  readonly kind: "ended";
  /**
   * Whom the attempt asked. A local member that is leaving can be `both` the local agent and an
   * announcer.
   */
  readonly source: "announcer" | "local-agent" | "both";
  /** Whether the document arrived. Its schedule is used again only if the catalogue rejects it. */
  readonly hasArrived: boolean;
  readonly jitterMs: number;
}

/** What has happened to a missing document. */
export type FetchOutcome =
  | { readonly kind: "announced"; readonly jitterMs: number }
  | { readonly kind: "started" }
  | EndedAttempt
  /** No announcer is alive any more, and the local agent has not been asked for a cached copy. */
  | { readonly kind: "announcers-failed" }
  /** A retry is due, but the document would still not fit in the cache. */
  | { readonly kind: "no-room" };

/** Returns a document's schedule after an outcome. */
export function nextSchedule(
  before: FetchSchedule,
  outcome: FetchOutcome,
  nowMs: number,
): FetchSchedule {
  switch (outcome.kind) {
    case "announced":
      return { ...before, dueMs: outcome.jitterMs > 0 ? nowMs + outcome.jitterMs : 0 };
    case "started":
      return { ...before, dueMs: Infinity };
    case "announcers-failed":
      // The backoff protects the announcing members, so it does not apply to the local agent.
      return before.dueMs === Infinity ? before : { ...before, dueMs: nowMs };
    case "no-room":
      // A document never changes, so one that did not fit is not fetched again until it would.
      return { ...before, dueMs: toWholeSecond(nowMs + REJECTED_BACKOFF_MS) };
    case "ended": {
      const { source, hasArrived, jitterMs } = outcome;
      const isAnnouncer = source !== "local-agent";
      const backoffMs = Math.min(INITIAL_BACKOFF_MS * 2 ** before.failureCount, MAX_BACKOFF_MS);
      return {
        dueMs: hasArrived
          ? toWholeSecond(nowMs + REJECTED_BACKOFF_MS + jitterMs)
          : nowMs + (isAnnouncer ? backoffMs : 0) + jitterMs,
        failureCount: before.failureCount + (isAnnouncer ? 1 : 0),
        usesRelays: isAnnouncer ? !hasArrived && !before.usesRelays : before.usesRelays,
        hasQueriedLocalAgent: before.hasQueriedLocalAgent || source !== "announcer",
      };
    }
  }
}

/** Rounds a due time down, so that thousands of rejected documents share their timer. */
function toWholeSecond(ms: number): number {
  return Math.floor(ms / 1_000) * 1_000;
}
