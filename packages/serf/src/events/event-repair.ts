/**
 * Anti-entropy for user events: members compare digests and fetch the events that gossip lost.
 *
 * 1. A peer attaches a digest, with one checksum per bucket of sessions, to an ack or a push/pull.
 * 2. This member sends a request that lists its gaps and its sessions in the differing buckets.
 * 3. The peer responds with the missing events, and reports the sessions in which it is ahead.
 *
 * A member with a gap or an unknown start offset sends requests in rounds, without waiting for a
 * digest. Start offset requests alternate between the sender and other peers. Every message is
 * self-contained. A request that times out is retried over TCP (`pending-repair-requests.ts`).
 *
 * Source: anti-entropy with checksums, Demers et al. (1987) §1.3; Scuttlebutt, van Renesse et al. (2008).
 */
import type { Member as SwimMember } from "@x/swim";
import { TokenBucket } from "@x/swim/core/internal";
import { WireError } from "@x/swim/wire";
import { EVENT_RETENTION_MS } from "../core/event-retention.ts";
import { setBounded } from "../core/bounded-map.ts";
import { JOIN_PROPAGATION_MS } from "../core/first-sync-barrier.ts";
import type { LineageMergeResult } from "./start-offset/cluster-lineage.ts";
import { nameHash, randomId } from "../core/random-id.ts";
import type { SerfContext } from "../serf-context.ts";
import { attempt } from "../wire/message-codec.ts";
import {
  decodeRepairMessage,
  encodeRepairMessage,
  isRepairRequest,
  RANGE_LIMIT,
  type RepairResponse,
  type SequenceRange,
  type RepairRequest,
  type RepairMessage,
} from "../wire/repair-codec.ts";
import { ID_SPAN, type LineageReport, type DigestMessage } from "../wire/session-codec.ts";
import type { PeerInfo, JoinTimes } from "./start-offset/join-times.ts";
import type { FifoDelivery } from "./fifo-delivery.ts";
import { PendingRepairRequests } from "./pending-repair-requests.ts";
import type { LocalSession } from "./local-session.ts";
import { RepairResponder } from "./repair-responder.ts";
import type { SessionReports } from "./session-reports.ts";
import type { SenderSession } from "./sender-session.ts";
import { BUCKET_COUNT, type SessionTable } from "./session-table.ts";

/**
 * The interval between repair rounds. Gossip gets one round to close a gap before a request is
 * sent. For a persistent gap, requests back off to one every `SLOW_ROUNDS` rounds.
 */
export const ROUND_MS = 200;
const SLOW_ROUNDS = 5;
/** How long a member keeps requesting a session's start offset before it gives up. */
export const START_OFFSET_TIMEOUT_MS = 65_000;
/** The maximum number of senders that get a start offset request in one round. */
const SENDER_LIMIT = 8;
/**
 * A start offset is ignored if its response took longer than this. The request gives the join time
 * as an age, so a delay in transit makes the peer propose an offset that is too high.
 */
const MAX_RESPONSE_AGE_MS = 2 * JOIN_PROPAGATION_MS;
/**
 * The rate limit for creating digests and, separately, for processing digests and requests. Each of
 * these operations scans all sessions.
 */
const COMPARISONS_PER_SECOND = 40;
/** The maximum number of peers that are tracked as anti-entropy partners. */
const PARTNER_LIMIT = 64;

/** The dependencies of `EventRepair`. */
export interface RepairParts {
  readonly runs: SessionTable;
  readonly delivery: FifoDelivery;
  readonly localSession: LocalSession;
  readonly joinTimes: JoinTimes;
  readonly reports: SessionReports;
}

/** The contents of a request. Every request also asks for a report on the local session. */
interface RequestScope {
  /** A bitmask of the session buckets to compare. */
  readonly buckets?: number;
  readonly gaps?: readonly SequenceRange[];
  /** The sessions whose start offset is unknown. */
  readonly unknown?: readonly SenderSession[];
  /** Whether to send a digest first, so that the partner fetches the events that it is missing. */
  readonly isOffer?: boolean;
}

/** The repair state of an incomplete session. */
interface RepairProgress {
  /**
   * The window's `end` one round ago. Newer events are not requested yet, as gossip may deliver
   * them.
   */
  readonly lastEnd: number;
  /** The window's `end` when this repair started. `rounds` is reset once delivery reaches it. */
  readonly goal: number;
  readonly rounds: number;
}

/** Requests missing user events from peers, and responds to their requests. */
export class EventRepair {
  readonly #context: SerfContext;
  readonly #sessions: SessionTable;
  readonly #delivery: FifoDelivery;
  readonly #localSession: LocalSession;
  readonly #joinTimes: JoinTimes;
  readonly #responder: RepairResponder;
  /** The peers that recently sent an anti-entropy message, with the most recent last. */
  readonly #partners = new Map<string, true>();
  readonly #pendingRequests: PendingRepairRequests;
  /**
   * The buckets of requests that timed out. They are kept for the TCP retry, because the next
   * digest may not arrive until the next push/pull.
   */
  #unansweredBuckets = 0;
  readonly #writeTokens = new TokenBucket(COMPARISONS_PER_SECOND);
  readonly #readTokens = new TokenBucket(COMPARISONS_PER_SECOND);
  #progress = new Map<SenderSession, RepairProgress>();
  #isRoundScheduled = false;
  /**
   * A random offset for request timestamps, which responses echo. The offset prevents a response to
   * an earlier process from looking fresh.
   */
  #stampBase: number | undefined;

  constructor(
    context: SerfContext,
    { joinTimes, delivery, localSession, reports, runs }: RepairParts,
  ) {
    this.#context = context;
    this.#sessions = runs;
    this.#delivery = delivery;
    this.#localSession = localSession;
    this.#joinTimes = joinTimes;
    this.#responder = new RepairResponder(context, runs, reports);
    this.#pendingRequests = new PendingRepairRequests(context);
  }

  digest(nowMs: number): DigestMessage {
    const { lineage, name: from } = this.#context;
    const salt = Math.floor(nowMs / 1_000) & 0xff;
    const sums = this.#sessions.checksums(salt, nowMs);
    return { kind: "summary", from, cluster: lineage.cluster, salt, sums };
  }

  /**
   * Returns a digest to piggyback on an ack. After a minute without changes, digests are sent only
   * by push/pull.
   */
  digestForAck(nowMs: number): Uint8Array | undefined {
    if (nowMs - this.#sessions.changedMs > EVENT_RETENTION_MS || !this.#writeTokens.take(nowMs))
      return;
    return encodeRepairMessage(this.digest(nowMs));
  }

  mergePeerLineage(other: LineageReport, member: PeerInfo, nowMs: number): LineageMergeResult {
    if (!this.#context.lineage.covers(other)) this.#localSession.noteOtherCluster(nowMs);
    const mergeResult = this.#joinTimes.mergePeerLineage(other, member, nowMs);
    if (mergeResult === "adopted") {
      // No peer knows this member's previous cluster ID, so relabel the sessions. Use the oldest
      // ID, because the current ID may come from a merge after this member joined.
      const { oldestCluster } = this.#context.lineage;
      for (const { timestamps } of this.#sessions.active(nowMs))
        timestamps.originCluster = oldestCluster;
    } else if (mergeResult !== "nothing") this.#sessions.changedMs = nowMs;
    return mergeResult;
  }

  /** Handles a message from a live member. Any response goes to the address in the member table. */
  handle(message: RepairMessage, nowMs: number): void {
    const partner = this.#admit(message, nowMs);
    if (partner === undefined) return;
    if (message.kind === "summary") return this.#compareDigest(message, partner, nowMs);
    if (message.kind === "answer") return this.#applyReports(message, nowMs);
    const answer = this.#responder.respondTo(message, nowMs);
    if (answer !== undefined) this.#send(partner, answer, nowMs);
  }

  /**
   * Returns the response to a request whose sender is waiting on its TCP connection, or `undefined`
   * for any other message.
   */
  replyTo(encoded: Uint8Array, nowMs: number): Uint8Array | undefined {
    if (!this.#context.usesEventIds || !isRepairRequest(encoded)) return undefined;
    const message = attempt(() => decodeRepairMessage(encoded));
    if (message instanceof WireError || message?.kind !== "question") return undefined;
    if (message.wantsReply !== true) return undefined;
    return (
      (this.#admit(message, nowMs) && this.#responder.respondTo(message, nowMs)) ??
      new Uint8Array(0)
    );
  }

  /**
   * Records the sender as a partner and merges its lineage.
   *
   * @returns the sender, or `undefined` if the message must be ignored.
   */
  #admit(message: RepairMessage, nowMs: number): SwimMember | undefined {
    const partner = this.#findLiveMember(message.from);
    const { cluster } = message.kind === "summary" ? message : message.lineage;
    if (partner === undefined || cluster === 0) return;
    // Ignore requests that overtake the first join response, because the local events have not been
    // restamped yet.
    if (message.kind === "question" && this.#context.firstSync.atMs === undefined) return;
    if (message.kind !== "answer" && !this.#readTokens.take(nowMs)) return;
    this.#partners.delete(partner.name);
    setBounded(this.#partners, partner.name, true, PARTNER_LIMIT);
    if (message.kind === "summary") return partner;
    const sinceMs = this.#context.registry.find(partner.name)?.firstSeenMs ?? nowMs;
    this.mergePeerLineage(
      message.lineage,
      { name: partner.name, sinceMs, listsSessions: false },
      nowMs,
    );
    return partner;
  }

  #applyReports({ from, runs, stamp }: RepairResponse, nowMs: number): void {
    this.#pendingRequests.noteResponse(from, stamp);
    const isFresh =
      stamp === 0 || (this.#stamp(nowMs) - stamp + ID_SPAN) % ID_SPAN <= MAX_RESPONSE_AGE_MS;
    for (const report of runs) {
      // The proposed start offset may be too high if the request was delayed, or if this member has
      // since learned of an earlier join time. In both cases, request it again.
      const arrivalMs = this.#joinTimes.sinceMs(report.originCluster);
      const isLate = !isFresh || nowMs - report.skippedAgeMs > arrivalMs;
      if (isLate && this.#sessions.find(report.id)?.isReportable !== true) continue;
      this.#delivery.applySessionReport(report, nowMs);
      this.#localSession.confirm(report, nowMs);
    }
  }

  #stamp(nowMs: number): number {
    this.#stampBase ??= randomId(this.#context.name, () => this.#context.random());
    return (this.#stampBase + Math.floor(nowMs)) % ID_SPAN;
  }

  /** Whether any recent anti-entropy partner has failed. */
  get hasFailedPartner(): boolean {
    const { registry } = this.#context;
    return [...this.#partners.keys()].some((name) => registry.find(name)?.status === "failed");
  }

  /**
   * Picks a live partner at random. The most recent partner gets half of the picks, because it
   * probably has the missing events.
   */
  choosePartner(): SwimMember | undefined {
    const living = [...this.#partners.keys()].flatMap((name) => this.#findLiveMember(name) ?? []);
    return living[Math.floor(2 * this.#context.random() * living.length)] ?? living.at(-1);
  }

  /** Prompts a peer to fetch the events that it is missing, and to confirm the local events. */
  offer(partner: SwimMember, nowMs: number): void {
    this.#send(partner, encodeRepairMessage(this.digest(nowMs)), nowMs);
    this.#sendRequest(partner, { isOffer: true }, nowMs);
  }

  /**
   * Schedules a repair round if any session is incomplete. Call it whenever a gap may have opened.
   */
  scheduleRound(nowMs: number): void {
    if (this.#isRoundScheduled || this.#delivery.incompleteSessions.size === 0) return;
    this.#isRoundScheduled = true;
    const { incompleteSessions } = this.#delivery;
    // Stop repairing sessions that have been evicted from the table.
    for (const session of incompleteSessions)
      if (this.#sessions.find(session.id) !== session) incompleteSessions.delete(session);
    const waits = [...incompleteSessions].map((session) => {
      const { end, next } = session.window;
      const wait = this.#progress.get(session);
      const { goal, rounds } = wait && next < wait.goal ? wait : { goal: end, rounds: 0 };
      return [session, { lastEnd: end, goal, rounds: rounds + 1 }] as const;
    });
    this.#progress = new Map(waits);
    this.#context.timers.set(nowMs + ROUND_MS, (dueMs) => {
      this.#isRoundScheduled = false;
      this.#runRound(dueMs);
      this.scheduleRound(dueMs);
    });
  }

  /** Skips expired gaps, and requests the remaining gaps and unknown start offsets. */
  #runRound(nowMs: number): void {
    const gaps: SequenceRange[] = [];
    const unknown: SenderSession[] = [];
    const ofSenders: SenderSession[] = [];
    for (const [session, { goal, lastEnd, rounds }] of this.#progress) {
      const isLasting = rounds > 2 * SLOW_ROUNDS;
      if (isLasting && rounds % SLOW_ROUNDS !== 0) continue;
      if (session.state === "asking") {
        if (rounds * ROUND_MS >= START_OFFSET_TIMEOUT_MS)
          this.#delivery.abandonStartOffsetRequest(session, nowMs);
        else (rounds % 2 === 1 ? ofSenders : unknown).push(session);
        continue;
      }
      if (rounds * ROUND_MS >= EVENT_RETENTION_MS)
        this.#delivery.skipMissingBefore(session, goal, nowMs);
      // If a buffered event is past the retention time, the missing events before it have expired
      // too.
      const old = isLasting
        ? session
            .bufferedEvents()
            .findLast(({ receivedMs }) => nowMs - receivedMs >= EVENT_RETENTION_MS)
        : undefined;
      if (old?.serial !== undefined)
        this.#delivery.skipMissingBefore(session, old.serial.number, nowMs);
      for (const gap of session.window.gaps(lastEnd, RANGE_LIMIT - gaps.length)) {
        gaps.push({ run: session.id, ...gap });
      }
    }
    const scope = { gaps, unknown: [...unknown, ...this.#requestFromSenders(ofSenders, nowMs)] };
    const partner = gaps.length + scope.unknown.length > 0 ? this.choosePartner() : undefined;
    if (partner !== undefined) this.#sendRequest(partner, scope, nowMs);
  }

  /**
   * Requests start offsets from the sessions' senders, which are sure to support anti-entropy and
   * have the best timestamps.
   *
   * @returns the sessions for which no request was sent.
   */
  #requestFromSenders(runs: readonly SenderSession[], nowMs: number): readonly SenderSession[] {
    const hashes = runs.map(({ startOffset }) =>
      startOffset.state === "asking" ? startOffset.sender : undefined,
    );
    if (hashes.every((hash) => hash === undefined)) return runs;
    const names = new Map(
      this.#context.registry.entries().map(({ name }) => [nameHash(name), name]),
    );
    const unasked: SenderSession[] = [];
    for (const [index, session] of runs.entries()) {
      const hash = hashes[index];
      const name = hash === undefined ? undefined : names.get(hash);
      const sender = name === undefined ? undefined : this.#findLiveMember(name);
      if (sender === undefined || index - unasked.length === SENDER_LIMIT) unasked.push(session);
      else this.#sendRequest(sender, { unknown: [session] }, nowMs);
    }
    return unasked;
  }

  #compareDigest({ cluster, salt, sums }: DigestMessage, partner: SwimMember, nowMs: number): void {
    this.#delivery.reportLateStartOffsets(nowMs);
    let buckets = 0;
    for (const [index, byte] of this.#sessions.checksums(salt, nowMs).entries()) {
      if (byte !== sums[index]) buckets |= 1 << (index >> 1);
    }
    const isEqual = buckets === 0 && cluster === this.#context.lineage.cluster;
    if (!isEqual || this.#localSession.unconfirmedCount > 0)
      this.#sendRequest(partner, { buckets }, nowMs);
  }

  #sendRequest(partner: SwimMember, scope: RequestScope, nowMs: number): void {
    const question = this.#buildRequest(scope, nowMs);
    this.#send(partner, encodeRepairMessage(question), nowMs);
    const unanswered = (dueMs: number): void => this.#retryOverTcp(partner.name, scope, dueMs);
    this.#pendingRequests.add({ partner: partner.name, stamp: question.stamp, unanswered }, nowMs);
  }

  /** Retries a request over TCP, leaving out anything that has arrived in the meantime. */
  #retryOverTcp(name: string, scope: RequestScope, nowMs: number): void {
    const { swim } = this.#context;
    const buckets = (this.#unansweredBuckets |= scope.buckets ?? 0);
    const gaps = (scope.gaps ?? []).filter(
      ({ end, run: sessionId }) => (this.#sessions.find(sessionId)?.window.next ?? end) < end,
    );
    const unknown = (scope.unknown ?? []).filter(({ state }) => state === "asking");
    const isWanted =
      buckets !== 0 || gaps.length + unknown.length + this.#localSession.unconfirmedCount > 0;
    const partner = this.#findLiveMember(name);
    if (!isWanted || partner === undefined || !this.#pendingRequests.takeConnection(nowMs)) return;
    this.#unansweredBuckets = 0;
    if (scope.isOffer === true) {
      swim.sendReliable(partner, encodeRepairMessage(this.digest(nowMs)), nowMs, () => {});
    }
    const question = { ...this.#buildRequest({ buckets, gaps, unknown }, nowMs), wantsReply: true };
    swim.askReliable(partner, encodeRepairMessage(question), nowMs);
  }

  #buildRequest(scope: RequestScope, nowMs: number): RepairRequest {
    const { lineage, name: from } = this.#context;
    const { gaps = [], unknown = [] } = scope;
    const { session } = this.#localSession;
    // An empty range requests only a session report, which confirms the local events.
    const own = session === undefined ? [] : [{ run: session.id, first: 0, end: 0 }];
    // Earlier releases ignore the `unknown` field, so also request the buckets of those sessions.
    const buckets = unknown.reduce(
      (all, { id }) => all | (1 << (id % BUCKET_COUNT)),
      scope.buckets ?? 0,
    );
    return {
      kind: "question",
      from,
      lineage: lineage.report("request", nowMs),
      arrivalAgeMs: nowMs - this.#joinTimes.atMs,
      buckets: buckets >>> 0,
      known: this.#sessions
        .activeInBuckets(buckets, nowMs)
        .map(({ id, window }) => ({ run: id, end: window.end })),
      wanted: [...own, ...gaps].slice(0, RANGE_LIMIT),
      unknown: unknown.slice(0, RANGE_LIMIT).map(({ id }) => id),
      stamp: this.#stamp(nowMs),
    };
  }

  #findLiveMember(name: string): SwimMember | undefined {
    const member = this.#context.swim.member(name);
    const isLiving = member?.state === "alive" || member?.state === "suspect";
    return isLiving && name !== this.#context.name ? member : undefined;
  }

  #send(partner: SwimMember, encoded: Uint8Array, nowMs: number): void {
    const { queues, swim } = this.#context;
    if (encoded.length <= queues.payloadBytesLimit) swim.sendBestEffort(partner, encoded, nowMs);
    // A send error needs no handling here: SWIM reports it, and the next request is the retry.
    else swim.sendReliable(partner, encoded, nowMs, () => {});
  }
}
