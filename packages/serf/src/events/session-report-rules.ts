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
  // Even if the peer reports the same last event, its timestamp may be more accurate. A session
  // that is not reportable yet is known only from gossip, and gossip does not say how old an event
  // is.
  return !known.isReportable && reportedEnd === known.end;
}

/** Whether to take the session's origin cluster and start time from the report. */
export function shouldAdoptOrigin(known: KnownSession, reportedEnd: number): boolean {
  return !known.isReportable || activatesSession(known, reportedEnd);
}

/**
 * Whether the report makes an inactive session active. A retired session is normally reactivated
 * only if the report shows a new event. In a full session table, activating one session retires
 * another. Without this rule, members with full tables would keep reactivating the sessions that
 * their peers report, and the tables would never stop changing.
 */
function activatesSession(known: KnownSession, reportedEnd: number): boolean {
  if (known.status === "retired" && known.isReportable) return reportedEnd > known.end;
  return known.status !== "active";
}
