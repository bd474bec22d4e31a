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
  // A session that is not reportable yet is known only from gossip, which does not say how old an
  // event is. The peer's timestamp may be more accurate, so take it even for the same last event.
  return !known.isReportable && reportedEnd === known.end;
}

/** Whether to take the session's origin cluster and start time from the report. */
export function shouldAdoptOrigin(known: KnownSession, reportedEnd: number): boolean {
  return !known.isReportable || activatesSession(known, reportedEnd);
}

/**
 * Whether the report makes an inactive session active.
 *
 * In a full session table, activating one session retires another. If every report reactivated a
 * retired session, members with full tables would keep swapping sessions in and out. A retired
 * session is therefore normally reactivated only if the report shows a new event.
 */
function activatesSession(known: KnownSession, reportedEnd: number): boolean {
  if (known.status === "retired" && known.isReportable) return reportedEnd > known.end;
  return known.status !== "active";
}
