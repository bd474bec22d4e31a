/**
 * Our members tell each other which events exist, and send each other those that are missing.
 *
 *     a ◄─ summary: a sum for each bucket of runs ────────────────────── b     with an ack or a push/pull
 *     a ── question: its runs in the buckets that differ; its gaps ────► b
 *     a ◄─ answer: the runs of which b knows more; the missing events ── b
 *
 * A member with a gap asks in every round, without a summary. So does one that has events of a run but no beginning:
 * it asks their sender and other members in turn. No message needs state from an earlier one. A question that stays
 * unanswered is asked again over TCP (`open-questions.ts`).
 *
 * Source: anti-entropy with checksums, Demers et al. (1987) §1.3; Scuttlebutt, van Renesse et al. (2008).
 */
import type { Member as SwimMember } from "@x/swim";
import { TokenBucket } from "@x/swim/core/internal";
import { WireError } from "@x/swim/wire";
import { HISTORY_MS } from "../core/event-ages.ts";
import { setBounded } from "../core/bounded-map.ts";
import { MEETING_MS } from "../core/first-meeting.ts";
import type { Meeting } from "./beginning/lineage.ts";
import { nameHash, randomId } from "../core/random-id.ts";
import type { SerfContext } from "../serf-context.ts";
import { attempt } from "../wire/message-codec.ts";
import {
  decodeRepairMessage,
  encodeRepairMessage,
  isQuestion,
  RANGE_LIMIT,
  type AnswerMessage,
  type NumberRange,
  type QuestionMessage,
  type RepairMessage,
} from "../wire/repair-codec.ts";
import { ID_SPAN, type LineageReport, type SummaryMessage } from "../wire/run-codec.ts";
import type { OtherMember, Arrival } from "./beginning/arrival.ts";
import type { EventOrder } from "./event-order.ts";
import { OpenQuestions } from "./open-questions.ts";
import type { OwnRun } from "./own-run.ts";
import { RepairAnswers } from "./repair-answers.ts";
import type { RunReports } from "./run-reports.ts";
import type { Run } from "./run.ts";
import { BUCKET_COUNT, type Runs } from "./runs.ts";

/** Gossip gets this long to close a gap. Then we ask this often, and less often about a gap that stays. */
export const ROUND_MS = 200;
const SLOW_ROUNDS = 5;
/** For so long a member asks where it begins in a run. */
export const ASKING_MS = 65_000;
/** The most senders that are asked in one round. */
const SENDER_LIMIT = 8;
/** A question says how long ago the asker arrived. If it has waited somewhere, the answer names too late a beginning. */
const FRESH_MS = 2 * MEETING_MS;
/** The most summaries written, and the most summaries and questions read, per second. Each reads all runs. */
const COMPARISONS_PER_SECOND = 40;
/** How many partners are remembered. */
const PARTNER_LIMIT = 64;

/** The other parts that a repair needs. */
export interface RepairParts {
  readonly runs: Runs;
  readonly order: EventOrder;
  readonly own: OwnRun;
  readonly arrival: Arrival;
  readonly reports: RunReports;
}

/** What a question asks for, besides a report on the own run. */
interface Wish {
  /** One bit for each bucket whose runs are compared. */
  readonly buckets?: number;
  readonly gaps?: readonly NumberRange[];
  /** Runs without a beginning. */
  readonly unknown?: readonly Run[];
  /** Whether a summary goes before it, so that the partner fetches what it lacks. */
  readonly isOffer?: boolean;
}

/** How long a run has been incomplete. */
interface Wait {
  /** Its `end` a round ago. Gossip may still bring the later events, so they are not asked for yet. */
  readonly lastEnd: number;
  /** Its `end` when the wait began. The wait begins anew when `next` has reached it. */
  readonly goal: number;
  readonly rounds: number;
}

/** Asks other members for the user events that this one lacks, and answers their questions. */
export class EventRepair {
  readonly #context: SerfContext;
  readonly #runs: Runs;
  readonly #order: EventOrder;
  readonly #own: OwnRun;
  readonly #arrival: Arrival;
  readonly #answers: RepairAnswers;
  /** The members of ours that have spoken to us lately, the latest last. */
  readonly #partners = new Map<string, true>();
  readonly #open: OpenQuestions;
  /** The buckets of unanswered questions. A summary may not come again before the next push/pull. */
  #unansweredBuckets = 0;
  readonly #writeTokens = new TokenBucket(COMPARISONS_PER_SECOND);
  readonly #readTokens = new TokenBucket(COMPARISONS_PER_SECOND);
  #waits = new Map<Run, Wait>();
  #isWatching = false;
  /** A question has a *stamp*, its time, which the answer repeats. This is added, so that those of another life mean nothing. */
  #stampBase: number | undefined;

  constructor(context: SerfContext, { arrival, order, own, reports, runs }: RepairParts) {
    this.#context = context;
    this.#runs = runs;
    this.#order = order;
    this.#own = own;
    this.#arrival = arrival;
    this.#answers = new RepairAnswers(context, runs, reports);
    this.#open = new OpenQuestions(context);
  }

  summary(nowMs: number): SummaryMessage {
    const { lineage, name: from } = this.#context;
    const salt = Math.floor(nowMs / 1_000) & 0xff;
    const sums = this.#runs.sums(salt, nowMs);
    return { kind: "summary", from, cluster: lineage.cluster, salt, sums };
  }

  /** The summary for an ack. A minute after the last news, that in a push/pull is enough. */
  summaryForAck(nowMs: number): Uint8Array | undefined {
    if (nowMs - this.#runs.changedMs > HISTORY_MS || !this.#writeTokens.take(nowMs)) return;
    return encodeRepairMessage(this.summary(nowMs));
  }

  /** Takes the lineage of another member. */
  meet(other: LineageReport, member: OtherMember, nowMs: number): Meeting {
    if (!this.#context.lineage.covers(other)) this.#own.noteOtherCluster(nowMs);
    const meeting = this.#arrival.meet(other, member, nowMs);
    if (meeting === "adopted") {
      // The id that this member had until now is known to nobody. The other's present id may be younger than our arrival.
      const { oldestCluster } = this.#context.lineage;
      for (const { dates } of this.#runs.listed(nowMs)) dates.originCluster = oldestCluster;
    } else if (meeting !== "nothing") this.#runs.changedMs = nowMs;
    return meeting;
  }

  /** Only living members are answered, and only at the address that we know. */
  handle(message: RepairMessage, nowMs: number): void {
    const partner = this.#admit(message, nowMs);
    if (partner === undefined) return;
    if (message.kind === "summary") return this.#compare(message, partner, nowMs);
    if (message.kind === "answer") return this.#takeReports(message, nowMs);
    const answer = this.#answers.to(message, nowMs);
    if (answer !== undefined) this.#send(partner, answer, nowMs);
  }

  /** @returns the answer to a question whose sender waits on its connection; `undefined` for any other message. */
  replyTo(encoded: Uint8Array, nowMs: number): Uint8Array | undefined {
    if (!this.#context.isNumbering || !isQuestion(encoded)) return undefined;
    const message = attempt(() => decodeRepairMessage(encoded));
    if (message instanceof WireError || message?.kind !== "question") return undefined;
    if (message.wantsReply !== true) return undefined;
    return (this.#admit(message, nowMs) && this.#answers.to(message, nowMs)) ?? new Uint8Array(0);
  }

  /** Notes the sender of a message, and takes its lineage. @returns the sender, unless the message is ignored. */
  #admit(message: RepairMessage, nowMs: number): SwimMember | undefined {
    const partner = this.#living(message.from);
    const { cluster } = message.kind === "summary" ? message : message.lineage;
    if (partner === undefined || cluster === 0) return;
    // A question may overtake the answer to our first join, before which our events do not count as sent.
    if (message.kind === "question" && this.#context.firstMeeting.atMs === undefined) return;
    if (message.kind !== "answer" && !this.#readTokens.take(nowMs)) return;
    this.#partners.delete(partner.name);
    setBounded(this.#partners, partner.name, true, PARTNER_LIMIT);
    if (message.kind === "summary") return partner;
    const sinceMs = this.#context.registry.find(partner.name)?.metMs ?? nowMs;
    this.meet(message.lineage, { name: partner.name, sinceMs, namesRuns: false }, nowMs);
    return partner;
  }

  #takeReports({ from, runs, stamp }: AnswerMessage, nowMs: number): void {
    this.#open.noteAnswer(from, stamp);
    const isFresh = stamp === 0 || (this.#stamp(nowMs) - stamp + ID_SPAN) % ID_SPAN <= FRESH_MS;
    for (const report of runs) {
      // A beginning is too late if the question has waited somewhere, or if this member has since learned that it
      // arrived earlier than it said. Then it asks again.
      const arrivalMs = this.#arrival.sinceMs(report.originCluster);
      const isLate = !isFresh || nowMs - report.skippedAgeMs > arrivalMs;
      if (isLate && this.#runs.find(report.id)?.isReportable !== true) continue;
      this.#order.learn(report, nowMs);
      this.#own.confirm(report, nowMs);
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
    const living = [...this.#partners.keys()].flatMap((name) => this.#living(name) ?? []);
    return living[Math.floor(2 * this.#context.random() * living.length)] ?? living.at(-1);
  }

  /** Makes a member fetch what it lacks, and asks how many of our own events it has. */
  offer(partner: SwimMember, nowMs: number): void {
    this.#send(partner, encodeRepairMessage(this.summary(nowMs)), nowMs);
    this.#ask(partner, { isOffer: true }, nowMs);
  }

  /** Call it after gaps may have opened. */
  watch(nowMs: number): void {
    if (this.#isWatching || this.#order.incomplete.size === 0) return;
    this.#isWatching = true;
    const { incomplete } = this.#order;
    // A run may have been pushed out of the table.
    for (const run of incomplete) if (this.#runs.find(run.id) !== run) incomplete.delete(run);
    const waits = [...incomplete].map((run) => {
      const { end, next } = run.window;
      const wait = this.#waits.get(run);
      const { goal, rounds } = wait && next < wait.goal ? wait : { goal: end, rounds: 0 };
      return [run, { lastEnd: end, goal, rounds: rounds + 1 }] as const;
    });
    this.#waits = new Map(waits);
    this.#context.timers.set(nowMs + ROUND_MS, (dueMs) => {
      this.#isWatching = false;
      this.#fetch(dueMs);
      this.watch(dueMs);
    });
  }

  /** One round: gives up what is too old, and asks for the other gaps and for beginnings. */
  #fetch(nowMs: number): void {
    const gaps: NumberRange[] = [];
    const unknown: Run[] = [];
    const ofSenders: Run[] = [];
    for (const [run, { goal, lastEnd, rounds }] of this.#waits) {
      const isLasting = rounds > 2 * SLOW_ROUNDS;
      if (isLasting && rounds % SLOW_ROUNDS !== 0) continue;
      if (run.state === "asking") {
        if (rounds * ROUND_MS >= ASKING_MS) this.#order.stopAsking(run, nowMs);
        else (rounds % 2 === 1 ? ofSenders : unknown).push(run);
        continue;
      }
      if (rounds * ROUND_MS >= HISTORY_MS) this.#order.giveUp(run, goal, nowMs);
      // What is missing before an old event is older still.
      const old = isLasting
        ? run.waiting().findLast(({ receivedMs }) => nowMs - receivedMs >= HISTORY_MS)
        : undefined;
      if (old?.serial !== undefined) this.#order.giveUp(run, old.serial.number, nowMs);
      for (const gap of run.window.gaps(lastEnd, RANGE_LIMIT - gaps.length)) {
        gaps.push({ run: run.id, ...gap });
      }
    }
    const wish = { gaps, unknown: [...unknown, ...this.#askSenders(ofSenders, nowMs)] };
    const partner = gaps.length + wish.unknown.length > 0 ? this.choosePartner() : undefined;
    if (partner !== undefined) this.#ask(partner, wish, nowMs);
  }

  /** Only the sender is known to be one of ours, and it knows best. @returns the runs whose sender was not asked. */
  #askSenders(runs: readonly Run[], nowMs: number): readonly Run[] {
    const hashes = runs.map(({ beginning }) =>
      beginning.state === "asking" ? beginning.sender : undefined,
    );
    if (hashes.every((hash) => hash === undefined)) return runs;
    const names = new Map(
      this.#context.registry.entries().map(({ name }) => [nameHash(name), name]),
    );
    const unasked: Run[] = [];
    for (const [index, run] of runs.entries()) {
      const hash = hashes[index];
      const name = hash === undefined ? undefined : names.get(hash);
      const sender = name === undefined ? undefined : this.#living(name);
      if (sender === undefined || index - unasked.length === SENDER_LIMIT) unasked.push(run);
      else this.#ask(sender, { unknown: [run] }, nowMs);
    }
    return unasked;
  }

  #compare({ cluster, salt, sums }: SummaryMessage, partner: SwimMember, nowMs: number): void {
    this.#order.reportLateBeginnings(nowMs);
    let buckets = 0;
    for (const [index, byte] of this.#runs.sums(salt, nowMs).entries()) {
      if (byte !== sums[index]) buckets |= 1 << (index >> 1);
    }
    const isEqual = buckets === 0 && cluster === this.#context.lineage.cluster;
    if (!isEqual || this.#own.unconfirmedCount > 0) this.#ask(partner, { buckets }, nowMs);
  }

  #ask(partner: SwimMember, wish: Wish, nowMs: number): void {
    const question = this.#question(wish, nowMs);
    this.#send(partner, encodeRepairMessage(question), nowMs);
    const unanswered = (dueMs: number): void => this.#askAgain(partner.name, wish, dueMs);
    this.#open.add({ partner: partner.name, stamp: question.stamp, unanswered }, nowMs);
  }

  /** Asks over TCP for what other answers have not brought meanwhile. */
  #askAgain(name: string, wish: Wish, nowMs: number): void {
    const { swim } = this.#context;
    const buckets = (this.#unansweredBuckets |= wish.buckets ?? 0);
    const gaps = (wish.gaps ?? []).filter(
      ({ end, run }) => (this.#runs.find(run)?.window.next ?? end) < end,
    );
    const unknown = (wish.unknown ?? []).filter(({ state }) => state === "asking");
    const isWanted = buckets !== 0 || gaps.length + unknown.length + this.#own.unconfirmedCount > 0;
    const partner = this.#living(name);
    if (!isWanted || partner === undefined || !this.#open.takeConnection(nowMs)) return;
    this.#unansweredBuckets = 0;
    if (wish.isOffer === true) {
      swim.sendReliable(partner, encodeRepairMessage(this.summary(nowMs)), nowMs, () => {});
    }
    const question = { ...this.#question({ buckets, gaps, unknown }, nowMs), wantsReply: true };
    swim.askReliable(partner, encodeRepairMessage(question), nowMs);
  }

  #question(wish: Wish, nowMs: number): QuestionMessage {
    const { lineage, name: from } = this.#context;
    const { gaps = [], unknown = [] } = wish;
    const { run } = this.#own;
    // An empty range asks only for a report, which confirms our events.
    const own = run === undefined ? [] : [{ run: run.id, first: 0, end: 0 }];
    // Earlier releases tell of an unknown run only if they are asked for its bucket.
    const buckets = unknown.reduce(
      (all, { id }) => all | (1 << (id % BUCKET_COUNT)),
      wish.buckets ?? 0,
    );
    return {
      kind: "question",
      from,
      lineage: lineage.report("request", nowMs),
      arrivalAgeMs: nowMs - this.#arrival.atMs,
      buckets: buckets >>> 0,
      known: this.#runs
        .listedIn(buckets, nowMs)
        .map(({ id, window }) => ({ run: id, end: window.end })),
      wanted: [...own, ...gaps].slice(0, RANGE_LIMIT),
      unknown: unknown.slice(0, RANGE_LIMIT).map(({ id }) => id),
      stamp: this.#stamp(nowMs),
    };
  }

  #living(name: string): SwimMember | undefined {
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
