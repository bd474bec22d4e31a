/** Decides which parts of a peer's session report replace the local state of that session. */

/** The local state of a session before the report is applied. */
export interface KnownSession {
  /**
   * The session's status in the `SessionTable`. A session that is known only from the snapshot
   * counts as `never-active`.
   */
  readonly status: "active" | "retired" | "never-active";
  readonly isReportable: boolean;
  /** The sequence number after the last known event. */
  readonly end: number;
}

/**
 * Whether to take the sequence number and timestamps of the session's last event from the peer's
 * report, and to mark the session as active.
 */
export function shouldAdoptLastEvent(known: KnownSession, reportedEnd: number): boolean {
  if (reportedEnd > known.end || activatesSession(known, reportedEnd)) return true;
  // The peer reports the same last event. If this member knows the session only from gossip, which
  // does not carry an event's age, the peer's timestamp is more accurate.
  return !known.isReportable && reportedEnd === known.end;
}

/** Whether to take the session's origin cluster and start time from the report. */
export function shouldAdoptOrigin(known: KnownSession, reportedEnd: number): boolean {
  return !known.isReportable || activatesSession(known, reportedEnd);
}

/**
 * Whether the report makes an inactive session active. A retired session is normally reactivated
 * only by a report of a new event. Otherwise, members with full session tables would keep evicting
 * each other's sessions.
 */
function activatesSession(known: KnownSession, reportedEnd: number): boolean {
  if (known.status === "retired" && known.isReportable) return reportedEnd > known.end;
  return known.status !== "active";
}
