/** The retention periods for user events. All members must use the same values. */

/**
 * How long a member retains a user event at least, unless the event log reaches its byte limit.
 * This is also how long a missing event can hold up the later events from the same sender.
 */
export const EVENT_RETENTION_MS = 60_000;
/**
 * How long a sender session stays active after its last event. Active sessions are included in
 * anti-entropy digests and join responses (`events/session-table.ts`).
 */
export const SESSION_ACTIVE_MS = 3_600_000;
