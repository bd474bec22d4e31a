/**
 * Our members tell each other which events exist, and send each other those that are missing.
 *
 *     a ◄─ summary: a sum for each bucket of runs ────────────────────── b     with an ack or a push/pull
 *     a ── question: its runs in the buckets that differ; its gaps ────► b
 *     a ◄─ answer: the runs of which b knows more; the missing events ── b
 *
 * A member with a gap asks in every round, without a summary. No message needs state from an earlier one.
 *
 * Source: anti-entropy with checksums, Demers et al. (1987) §1.3; Scuttlebutt, van Renesse et al. (2008).
 */
import { TokenBucket, type Member as SwimMember } from "@x/swim";
import { setBounded } from "../core/bounded-map.ts";
import { MEETING_MS } from "../core/first-meeting.ts";
import type { Meeting } from "../core/lineage.ts";
import type { SerfContext } from "../serf-context.ts";
import {
  ANSWER_BYTES,
  encodeRepairMessage,
  RANGE_LIMIT,
  REPAIR_EVENT_LIMIT,
  type AnswerMessage,
  type NumberRange,
  type QuestionMessage,
  type RepairMessage,
} from "../wire/repair-codec.ts";
import {
  RUN_LIMIT,
  type LineageReport,
  type RunReport,
  type SummaryMessage,
} from "../wire/run-codec.ts";
import { HISTORY_MS, messageOf } from "./event-log.ts";
import type { EventOrder } from "./event-order.ts";
import { BUCKET_COUNT, type Run, type Runs } from "./runs.ts";

/** Gossip gets this long to close a gap. Then we ask this often, and less often about a gap that stays. */
export const ROUND_MS = 200;
const SLOW_ROUNDS = 5;
/** The budgets of answers in bytes per second: for one member, and for all together. */
export const MEMBER_BYTES_PER_SECOND: number = 2 * 1_048_576;
const BYTES_PER_SECOND = 8 * 1_048_576;
/** The most summaries written, and the most summaries and questions read, per second. Each reads all runs. */
const COMPARISONS_PER_SECOND = 40;
/** How many partners are remembered. */
const PARTNER_LIMIT = 64;

/** This member's own run. */
interface OwnRun {
  readonly run: Run;
  /** Another member has the events before this number, and a newcomer has so many of the later ones. */
  confirmed: number;
  laterCount: number;
}

/** Asks other members for the user events that this one lacks, and answers their questions. */
export class EventRepair {
  own: OwnRun | undefined;
  readonly #context: SerfContext;
  readonly #runs: Runs;
  readonly #order: EventOrder;
  /** The members of ours that have spoken to us lately, the latest last, each with its budget of answers. */
  readonly #partners = new Map<string, TokenBucket>();
  readonly #sharedBudget = answerBudget(BYTES_PER_SECOND);
  readonly #writeTokens = new TokenBucket(COMPARISONS_PER_SECOND);
  readonly #readTokens = new TokenBucket(COMPARISONS_PER_SECOND);
  /** For each incomplete run: its `end` a round ago, and the `end` that it has tried to reach for `rounds`. */
  #gaps = new Map<Run, { lastEnd: number; goal: number; rounds: number }>();
  #isWatching = false;

  constructor(context: SerfContext, runs: Runs, order: EventOrder) {
    this.#context = context;
    this.#runs = runs;
    this.#order = order;
  }

  /** How many own events no other member is known to have. */
  get unconfirmedCount(): number {
    const { confirmed = 0, laterCount = 0, run } = this.own ?? {};
    return (run?.end ?? 0) - confirmed - laterCount;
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
  meet(other: LineageReport, nowMs: number): Meeting {
    const { environment, lineage } = this.#context;
    const meeting = lineage.meet(other, nowMs);
    if (meeting === "adopted") for (const run of this.#runs.listed(nowMs)) run.home = other.cluster;
    else if (meeting !== "nothing") this.#runs.changedMs = nowMs;
    environment.snapshot?.recordCluster?.(lineage.cluster);
    return meeting;
  }

  /** Only living members are answered, and only at the address that we know. */
  handle(message: RepairMessage, nowMs: number): void {
    const partner = this.#living(message.from);
    const { cluster } = message.kind === "summary" ? message : message.lineage;
    if (partner === undefined || cluster === 0) return;
    // A question may overtake the answer to our first join, before which our events do not count as sent.
    if (message.kind === "question" && this.#context.firstMeeting.atMs === undefined) return;
    if (message.kind !== "answer" && !this.#readTokens.take(nowMs)) return;
    const budget = this.#partners.get(partner.name) ?? answerBudget(MEMBER_BYTES_PER_SECOND);
    this.#partners.delete(partner.name);
    setBounded(this.#partners, partner.name, budget, PARTNER_LIMIT);
    if (message.kind === "summary") return this.#compare(message, partner, nowMs);
    this.meet(message.lineage, nowMs);
    if (message.kind === "question") {
      if (nowMs < Math.max(budget.paidMs, this.#sharedBudget.paidMs)) return;
      const bytes = this.#send(partner, this.#answerTo(message, nowMs), nowMs);
      budget.charge(bytes, nowMs);
      return this.#sharedBudget.charge(bytes, nowMs);
    }
    for (const report of message.runs) {
      this.#order.learn(report, nowMs);
      if (report.id === this.own?.run.id) this.#confirm(this.own, report, nowMs);
    }
  }

  /** A newcomer cannot pass on the events from before its time, unless these are too old for everybody. */
  #confirm(own: OwnRun, { first, next }: RunReport, nowMs: number): void {
    const skippedMs = own.run.events.get(first - 1)?.receivedMs ?? -Infinity;
    if (first > own.confirmed && nowMs - skippedMs < HISTORY_MS) {
      own.laterCount = Math.max(own.laterCount, next - first);
    } else if (next > own.confirmed) Object.assign(own, { confirmed: next, laterCount: 0 });
  }

  /** A living member of ours. Every other time it is the latest, which has probably told us what we lack. */
  choosePartner(): SwimMember | undefined {
    const living = [...this.#partners.keys()].flatMap((name) => this.#living(name) ?? []);
    return living[Math.floor(2 * this.#context.random() * living.length)] ?? living.at(-1);
  }

  /** Makes a member fetch what it lacks, and asks how many of our own events it has. */
  offer(partner: SwimMember, nowMs: number): void {
    this.#send(partner, this.summary(nowMs), nowMs);
    this.#ask(partner, 0, [], nowMs);
  }

  /** Call it after gaps may have opened. */
  watch(nowMs: number): void {
    if (this.#isWatching || this.#order.incomplete.size === 0) return;
    this.#isWatching = true;
    const { incomplete } = this.#order;
    // A run may have been pushed out of the table.
    for (const run of incomplete) if (this.#runs.find(run.id) !== run) incomplete.delete(run);
    const gaps = [...incomplete].map((run) => {
      const gap = this.#gaps.get(run);
      const { goal, rounds } = gap && run.next < gap.goal ? gap : { goal: run.end, rounds: 0 };
      return [run, { lastEnd: run.end, goal, rounds: rounds + 1 }] as const;
    });
    this.#gaps = new Map(gaps);
    this.#context.timers.set(nowMs + ROUND_MS, (dueMs) => {
      this.#isWatching = false;
      this.#fetch(dueMs);
      this.watch(dueMs);
    });
  }

  #fetch(nowMs: number): void {
    const wanted: NumberRange[] = [];
    let buckets = 0;
    for (const [run, { goal, lastEnd, rounds }] of this.#gaps) {
      const isLasting = rounds > 2 * SLOW_ROUNDS;
      if (isLasting && rounds % SLOW_ROUNDS !== 0) continue;
      if (rounds * ROUND_MS >= HISTORY_MS) this.#order.giveUp(run, goal, nowMs);
      // What is missing before an old event is older still.
      const old = isLasting ? run.lastWaitingSince(nowMs - HISTORY_MS) : undefined;
      if (old !== undefined) this.#order.giveUp(run, old, nowMs);
      // A member that has met none of ours has nobody to ask where it begins.
      if (run.home === undefined && this.#context.lineage.isNew) this.#order.giveUp(run, 0, nowMs);
      if (run.home === undefined) buckets |= 1 << (run.id % BUCKET_COUNT);
      else if (run.next < lastEnd) wanted.push(...gapsOf(run, lastEnd));
    }
    const partner = buckets !== 0 || wanted.length > 0 ? this.choosePartner() : undefined;
    if (partner !== undefined) this.#ask(partner, buckets, wanted, nowMs);
  }

  #compare({ cluster, salt, sums }: SummaryMessage, partner: SwimMember, nowMs: number): void {
    let buckets = 0;
    for (const [index, byte] of this.#runs.sums(salt, nowMs).entries()) {
      if (byte !== sums[index]) buckets |= 1 << (index >> 1);
    }
    const isEqual = buckets === 0 && cluster === this.#context.lineage.cluster;
    if (!isEqual || this.unconfirmedCount > 0) this.#ask(partner, buckets, [], nowMs);
  }

  #ask(partner: SwimMember, buckets: number, gaps: readonly NumberRange[], nowMs: number): void {
    const { entryMs, lineage, name: from } = this.#context;
    const own = this.own === undefined ? [] : [{ run: this.own.run.id, first: 0, end: 0 }];
    const question: QuestionMessage = {
      kind: "question",
      from,
      lineage: lineage.report("request", nowMs),
      entryAgeMs: nowMs - entryMs,
      buckets: buckets >>> 0,
      known: this.#runsIn(buckets, nowMs).map(({ end, id }) => ({ run: id, end })),
      wanted: [...own, ...gaps].slice(0, RANGE_LIMIT),
    };
    this.#send(partner, question, nowMs);
  }

  #answerTo(question: QuestionMessage, nowMs: number): AnswerMessage {
    const { lineage, name: from } = this.#context;
    return {
      kind: "answer",
      from,
      lineage: lineage.report("answer", nowMs),
      runs: this.#reportsFor(question, nowMs).slice(0, RUN_LIMIT),
      events: this.#eventsIn(question.wanted, nowMs),
    };
  }

  /** On the wanted runs, and on those of which the asker knows less. */
  #reportsFor(question: QuestionMessage, nowMs: number): AnswerMessage["runs"] {
    const { cluster, isNew, unions } = question.lineage;
    const ends = new Map(question.known.map(({ end, run }) => [run, end]));
    const wanted = new Set(question.wanted.map(({ run }) => this.#runs.find(run)));
    const ahead = this.#runsIn(question.buckets, nowMs).filter(
      ({ end, id }) => end > (ends.get(id) ?? 0),
    );
    return [...new Set([...wanted, ...ahead])].flatMap((run) => {
      if (run?.home === undefined) return [];
      if (wanted.has(run) || ends.has(run.id)) return [run.report(Infinity, nowMs)];
      const home = this.#context.lineage.sinceMs(run.home) === undefined ? cluster : run.home;
      const unionAgeMs = isNew ? Infinity : unions.find((one) => one.cluster === home)?.ageMs;
      // This answer tells the asker of that cluster, so the next one can name its runs.
      if (unionAgeMs === undefined) return [];
      const sinceMs = nowMs - Math.min(unionAgeMs, question.entryAgeMs) - MEETING_MS;
      const report = run.report(sinceMs, nowMs);
      // Another member may still remember where the asker begins.
      const isUnsure = report.isVague && report.begin > 1 && nowMs - run.unknownMs < HISTORY_MS;
      return isUnsure ? [] : [report];
    });
  }

  /** The asker asks again for those that do not fit. */
  #eventsIn(wanted: readonly NumberRange[], nowMs: number): AnswerMessage["events"] {
    const events: AnswerMessage["events"][number][] = [];
    let bytes = 0;
    // The numbers that we lack count too, so that no range can keep us busy.
    let triesLeft = 16 * REPAIR_EVENT_LIMIT;
    for (const { end, first, run: id } of wanted) {
      const run = this.#runs.find(id);
      for (let number = Math.max(first, run?.gone ?? end); number < end; number += 1) {
        if (bytes >= ANSWER_BYTES || events.length === REPAIR_EVENT_LIMIT) return events;
        if ((triesLeft -= 1) < 0) return events;
        const event = run?.events.get(number);
        if (event === undefined) continue;
        bytes += event.bytes;
        events.push({ message: messageOf(event), ageMs: nowMs - event.receivedMs });
      }
    }
    return events;
  }

  #runsIn(buckets: number, nowMs: number): readonly Run[] {
    if (buckets === 0) return [];
    return this.#runs.listed(nowMs).filter(({ id }) => (buckets >>> (id % BUCKET_COUNT)) & 1);
  }

  #living(name: string): SwimMember | undefined {
    const member = this.#context.swim.member(name);
    const isLiving = member?.state === "alive" || member?.state === "suspect";
    return isLiving && name !== this.#context.name ? member : undefined;
  }

  /** @returns the bytes of the message. */
  #send(partner: SwimMember, message: RepairMessage, nowMs: number): number {
    const { queues, swim } = this.#context;
    const encoded = encodeRepairMessage(message);
    if (encoded.length <= queues.payloadBytesLimit) swim.sendBestEffort(partner, encoded, nowMs);
    // SWIM reports a failure, and the next question makes up for it.
    else swim.sendReliable(partner, encoded, nowMs, () => {});
    return encoded.length;
  }
}

/** Saves up the bytes of one round at most. */
function answerBudget(bytesPerSecond: number): TokenBucket {
  return new TokenBucket(bytesPerSecond, { burst: (bytesPerSecond * ROUND_MS) / 1_000 });
}

/** The numbers before `end` that are missing. */
function gapsOf(run: Run, end: number): readonly NumberRange[] {
  const gaps: NumberRange[] = [];
  let first = run.next;
  for (const number of [...run.waiting.filter((one) => one < end), end]) {
    if (number > first && gaps.length < RANGE_LIMIT) gaps.push({ run: run.id, first, end: number });
    first = number + 1;
  }
  return gaps;
}
