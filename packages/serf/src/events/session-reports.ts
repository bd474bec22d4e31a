/**
 * Selects the sender sessions to report to a peer. For each session, it also proposes the peer's
 * start offset: the first sequence number that the peer should deliver.
 */
import { EVENT_RETENTION_MS } from "../core/event-retention.ts";
import { JOIN_PROPAGATION_MS } from "../core/first-sync-barrier.ts";
import type { SerfContext } from "../serf-context.ts";
import type { RepairRequest } from "../wire/repair-codec.ts";
import { SESSION_LIMIT, type SessionReport } from "../wire/session-codec.ts";
import type { LocalSession } from "./local-session.ts";
import type { SenderSession } from "./sender-session.ts";
import type { SessionTable } from "./session-table.ts";

export class SessionReports {
  readonly #context: SerfContext;
  readonly #sessions: SessionTable;
  readonly #localSession: LocalSession;

  constructor(context: SerfContext, sessions: SessionTable, localSession: LocalSession) {
    this.#context = context;
    this.#sessions = sessions;
    this.#localSession = localSession;
  }

  /**
   * Returns the reports for a join response. The joining member requests any omitted sessions
   * later.
   */
  forJoinResponse(nowMs: number): readonly SessionReport[] {
    const unsent = this.#context.firstSync.isAwaited ? this.#localSession.session : undefined;
    const listed = this.#sessions.active(nowMs).filter((session) => session !== unsent);
    return listed.flatMap((session) => this.#withStartOffset(session, Infinity, nowMs) ?? []);
  }

  /**
   * Builds the session reports for an anti-entropy response. They cover the sessions that the
   * request names. They also cover each session in the requested digest buckets for which this
   * member knows of later events than the requester does.
   */
  forRepairRequest(request: RepairRequest, nowMs: number): readonly SessionReport[] {
    const mergerMs = this.#context.mergeHistory.sinceMsOf(request.mergeHistory, nowMs);
    const ends = new Map(request.known.map(({ end, sessionId }) => [sessionId, end]));
    const wanted = new Set(request.wanted.map(({ sessionId }) => this.#sessions.find(sessionId)));
    const unknown = request.unknown.map((id) => this.#sessions.find(id));
    const ahead = this.#sessions
      .activeInBuckets(request.buckets, nowMs)
      .filter(({ id, window }) => window.end > (ends.get(id) ?? 0));
    const reports = [...new Set([...wanted, ...unknown, ...ahead])].flatMap((session) => {
      if (session?.isReportable !== true) return [];
      const requesterHasStartOffset = wanted.has(session) || ends.has(session.id);
      if (requesterHasStartOffset) return session.report(Infinity, nowMs);
      const arrivalMs = Math.max(
        mergerMs(session.timestamps.originCluster),
        nowMs - request.arrivalAgeMs,
      );
      return this.#withStartOffset(session, arrivalMs - JOIN_PROPAGATION_MS, nowMs) ?? [];
    });
    return reports.slice(0, SESSION_LIMIT);
  }

  /**
   * Builds a report that proposes a start offset for a peer that joined at `sinceMs`. Returns
   * `undefined` if this member is unsure of the offset and another member may know it exactly.
   */
  #withStartOffset(
    session: SenderSession,
    sinceMs: number,
    nowMs: number,
  ): SessionReport | undefined {
    const { timestamps, window } = session;
    if (session === this.#localSession.session) {
      // While this member is still joining, a new peer should also receive the events that this
      // member sent in the last minute. Backdate the peer's join time so that the start offset
      // includes them.
      const latestMs = this.#localSession.isBeforeJoin(nowMs)
        ? nowMs - EVENT_RETENTION_MS
        : Infinity;
      return session.report(Math.min(sinceMs, latestMs), nowMs);
    }
    if (
      timestamps.shouldDeferToPeers(timestamps.proposeStartOffset(sinceMs, window), sinceMs, nowMs)
    )
      return undefined;
    return session.report(sinceMs, nowMs);
  }
}
