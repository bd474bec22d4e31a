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

/** Gossip gets this long to close a gap. Then we ask this often, and less often about a gap that stays. */
export const ROUND_MS = 200;
const SLOW_ROUNDS = 5;
/** For so long a member asks where it begins in a run. */
export const START_OFFSET_TIMEOUT_MS = 65_000;
/** The most senders that are asked in one round. */
const SENDER_LIMIT = 8;
/** A question says how long ago the asker arrived. If it has waited somewhere, the answer names too late a beginning. */
const MAX_RESPONSE_AGE_MS = 2 * JOIN_PROPAGATION_MS;
/** The most summaries written, and the most summaries and questions read, per second. Each reads all runs. */
const COMPARISONS_PER_SECOND = 40;
/** How many partners are remembered. */
const PARTNER_LIMIT = 64;

/** The other parts that a repair needs. */
export interface RepairParts {
  readonly runs: SessionTable;
  readonly delivery: FifoDelivery;
  readonly localSession: LocalSession;
  readonly joinTimes: JoinTimes;
  readonly reports: SessionReports;
}

/** What a question asks for, besides a report on the own run. */
interface RequestScope {
  /** One bit for each bucket whose runs are compared. */
  readonly buckets?: number;
  readonly gaps?: readonly SequenceRange[];
  /** Runs without a beginning. */
  readonly unknown?: readonly SenderSession[];
  /** Whether a summary goes before it, so that the partner fetches what it lacks. */
  readonly isOffer?: boolean;
}

/** How long a run has been incomplete. */
interface RepairProgress {
  /** Its `end` a round ago. Gossip may still bring the later events, so they are not asked for yet. */
  readonly lastEnd: number;
  /** Its `end` when the wait began. The wait begins anew when `next` has reached it. */
  readonly goal: number;
  readonly rounds: number;
}

/** Asks other members for the user events that this one lacks, and answers their questions. */
export class EventRepair {
  readonly #context: SerfContext;
  readonly #sessions: SessionTable;
  readonly #delivery: FifoDelivery;
  readonly #localSession: LocalSession;
  readonly #joinTimes: JoinTimes;
  readonly #responder: RepairResponder;
  /** The members of ours that have spoken to us lately, the latest last. */
  readonly #partners = new Map<string, true>();
  readonly #pendingRequests: PendingRepairRequests;
  /** The buckets of unanswered questions. A summary may not come again before the next push/pull. */
  #unansweredBuckets = 0;
  readonly #writeTokens = new TokenBucket(COMPARISONS_PER_SECOND);
  readonly #readTokens = new TokenBucket(COMPARISONS_PER_SECOND);
  #progress = new Map<SenderSession, RepairProgress>();
  #isRoundScheduled = false;
  /** A question has a *stamp*, its time, which the answer repeats. This is added, so that those of another life mean nothing. */
  #stampBase: number | undefined;

  constructor(
    context: SerfContext,
    { joinTimes, delivery, localSession: own, reports, runs }: RepairParts,
  ) {
    this.#context = context;
    this.#sessions = runs;
    this.#delivery = delivery;
    this.#localSession = own;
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

  /** The summary for an ack. A minute after the last news, that in a push/pull is enough. */
  digestForAck(nowMs: number): Uint8Array | undefined {
    if (nowMs - this.#sessions.changedMs > EVENT_RETENTION_MS || !this.#writeTokens.take(nowMs))
      return;
    return encodeRepairMessage(this.digest(nowMs));
  }

  /** Takes the lineage of another member. */
  mergePeerLineage(other: LineageReport, member: PeerInfo, nowMs: number): LineageMergeResult {
    if (!this.#context.lineage.covers(other)) this.#localSession.noteOtherCluster(nowMs);
    const mergeResult = this.#joinTimes.mergePeerLineage(other, member, nowMs);
    if (mergeResult === "adopted") {
      // The id that this member had until now is known to nobody. The other's present id may be younger than our arrival.
      const { oldestCluster } = this.#context.lineage;
      for (const { timestamps } of this.#sessions.active(nowMs))
        timestamps.originCluster = oldestCluster;
    } else if (mergeResult !== "nothing") this.#sessions.changedMs = nowMs;
    return mergeResult;
  }

  /** Only living members are answered, and only at the address that we know. */
  handle(message: RepairMessage, nowMs: number): void {
    const partner = this.#admit(message, nowMs);
    if (partner === undefined) return;
    if (message.kind === "summary") return this.#compareDigest(message, partner, nowMs);
    if (message.kind === "answer") return this.#applyReports(message, nowMs);
    const answer = this.#responder.respondTo(message, nowMs);
    if (answer !== undefined) this.#send(partner, answer, nowMs);
  }

  /** @returns the answer to a question whose sender waits on its connection; `undefined` for any other message. */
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

  /** Notes the sender of a message, and takes its lineage. @returns the sender, unless the message is ignored. */
  #admit(message: RepairMessage, nowMs: number): SwimMember | undefined {
    const partner = this.#findLiveMember(message.from);
    const { cluster } = message.kind === "summary" ? message : message.lineage;
    if (partner === undefined || cluster === 0) return;
    // A question may overtake the answer to our first join, before which our events do not count as sent.
    if (message.kind === "question" && this.#context.firstSync.atMs === undefined) return;
    if (message.kind !== "answer" && !this.#readTokens.take(nowMs)) return;
    this.#partners.delete(partner.name);
    setBounded(this.#partners, partner.name, true, PARTNER_LIMIT);
    if (message.kind === "summary") return partner;
    const sinceMs = this.#context.registry.find(partner.name)?.firstSeenMs ?? nowMs;
    this.mergePeerLineage(
      message.lineage,
      { name: partner.name, sinceMs, namesRuns: false },
      nowMs,
    );
    return partner;
  }

  #applyReports({ from, runs, stamp }: RepairResponse, nowMs: number): void {
    this.#pendingRequests.noteResponse(from, stamp);
    const isFresh =
      stamp === 0 || (this.#stamp(nowMs) - stamp + ID_SPAN) % ID_SPAN <= MAX_RESPONSE_AGE_MS;
    for (const report of runs) {
      // A beginning is too late if the question has waited somewhere, or if this member has since learned that it
      // arrived earlier than it said. Then it asks again.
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

  /** Whether a member of ours that has spoken to this one has failed since. */
  get hasFailedPartner(): boolean {
    const { registry } = this.#context;
    return [...this.#partners.keys()].some((name) => registry.find(name)?.status === "failed");
  }

  /** A living member of ours. Half the time it is the latest, which has probably told us what we lack. */
  choosePartner(): SwimMember | undefined {
    const living = [...this.#partners.keys()].flatMap((name) => this.#findLiveMember(name) ?? []);
    return living[Math.floor(2 * this.#context.random() * living.length)] ?? living.at(-1);
  }

  /** Makes a member fetch what it lacks, and asks how many of our own events it has. */
  offer(partner: SwimMember, nowMs: number): void {
    this.#send(partner, encodeRepairMessage(this.digest(nowMs)), nowMs);
    this.#sendRequest(partner, { isOffer: true }, nowMs);
  }

  /** Call it after gaps may have opened. */
  scheduleRound(nowMs: number): void {
    if (this.#isRoundScheduled || this.#delivery.incompleteSessions.size === 0) return;
    this.#isRoundScheduled = true;
    const { incompleteSessions: incomplete } = this.#delivery;
    // A run may have been pushed out of the table.
    for (const session of incomplete)
      if (this.#sessions.find(session.id) !== session) incomplete.delete(session);
    const waits = [...incomplete].map((session) => {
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

  /** One round: gives up what is too old, and asks for the other gaps and for beginnings. */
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
      // What is missing before an old event is older still.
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

  /** Only the sender is known to be one of ours, and it knows best. @returns the runs whose sender was not asked. */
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

  /** Asks over TCP for what other answers have not brought meanwhile. */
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
    // An empty range asks only for a report, which confirms our events.
    const own = session === undefined ? [] : [{ run: session.id, first: 0, end: 0 }];
    // Earlier releases tell of an unknown run only if they are asked for its bucket.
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
    // SWIM reports a failure, and the next question makes up for it.
    else swim.sendReliable(partner, encoded, nowMs, () => {});
  }
}
