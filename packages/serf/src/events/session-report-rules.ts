/** Decides which parts of a peer's session report replace the local state of that session. */

/** The local state of a session before the report is applied. */
export interface KnownSession {
  /** A session that is known only from the snapshot counts as `never-active`. */
  readonly status: "active" | "retired" | "never-active";
  readonly isReportable: boolean;
  /** The sequence number after the last known event. */
  readonly end: number;
}

/** Whether to take the session's last event from the report, and to mark the session as active. */
export function shouldAdoptLastEvent(known: KnownSession, reportedEnd: number): boolean {
  if (reportedEnd > known.end || activatesSession(known, reportedEnd)) return true;
  // Gossip does not say how old an event is, so the peer's timestamp for the same event is better.
  return !known.isReportable && reportedEnd === known.end;
}

/** Whether to take the session's origin cluster and start time from the report. */
export function shouldAdoptOrigin(known: KnownSession, reportedEnd: number): boolean {
  return !known.isReportable || activatesSession(known, reportedEnd);
}

/** Whether the report makes an inactive session active. See `SessionTable.wasActive`. */
function activatesSession(known: KnownSession, reportedEnd: number): boolean {
  if (known.status === "retired" && known.isReportable) return reportedEnd > known.end;
  return known.status !== "active";
}
