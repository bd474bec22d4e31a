/** How long a member keeps what it knows of user events. All members must agree on these times. */

/** Every event is remembered for this long, if there is room. So a missing one is awaited for no longer. */
export const EVENT_RETENTION_MS = 60_000;
/** So long after the last event of a run, none of its events is fetched any more. */
export const FETCH_HORIZON_MS: number = 50 * 60_000;
/** So long after its last event a run is listed (`events/session-table.ts`). */
export const SESSION_ACTIVE_MS = 3_600_000;
