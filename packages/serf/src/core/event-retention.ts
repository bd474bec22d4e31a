/** The retention periods for user events. All members must use the same values. */

/**
 * How long events are retained, memory permitting. This also limits the wait for a missing event.
 */
export const EVENT_RETENTION_MS = 60_000;
/** Once a sender session has been idle for this long, its events are no longer fetched. */
export const FETCH_HORIZON_MS: number = 50 * 60_000;
/** How long a sender session stays active after its last event (`events/session-table.ts`). */
export const SESSION_ACTIVE_MS = 3_600_000;
