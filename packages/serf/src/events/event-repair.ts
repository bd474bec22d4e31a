/**
 * Two of our members compare the user events of the last minute, and send each other what is missing.
 *
 *     a ── ping ───────────────────────────────────────────────────► b
 *     a ◄─ ack, and a summary: a sum for each range of times ─────── b
 *     a ── inventory of the ranges with another sum ───────────────► b
 *     a ◄─ the missing events; b's inventory if it lacks some too ── b
 *
 * Every member pings another one once a second. So it finds every loss that a partner does not share, also that of
 * the last event of a burst, and of an event whose time another one has too. While nothing is missing this costs no
 * datagram. A member that sees a gap does not wait for a summary, but sends an inventory at once (`gap-watch.ts`).
 *
 * No message needs state from an earlier one. If one is lost, the next ping begins again.
 *
 * Source: anti-entropy with checksums, Demers et al. (1987) §1.3.
 */
import { TokenBucket, type Recipient } from "@x/swim";
import type { SerfContext } from "../serf-context.ts";
import type { LamportTime } from "../serf-event.ts";
import type { UserEventMessage } from "../wire/message.ts";
import {
  encodeRepairMessage,
  FINGERPRINT_LIMIT,
  FINGERPRINT_SPAN,
  RANGE_LIMIT,
  REPAIR_EVENT_LIMIT,
  type InventoryMessage,
  type RepairMessage,
  type SummaryMessage,
  type TimeRange,
} from "../wire/repair-codec.ts";
import {
  countBefore,
  HISTORY_MS,
  messageOf,
  type EventLog,
  type LoggedEvent,
} from "./event-log.ts";

/** Newer events are in no summary, because they may still be on their way to the other member. */
const SETTLED_MS = 300;
/** The newest range has this many events. Each older one has half as many as all newer ones, if that is more. */
const LEAST_RANGE_EVENTS = 16;
/** A range that cannot be compared is listed if we have at most this many events in it. */
const FEW_EVENTS = 64;
/** The most bytes of events in one answer, and on average in all answers of a second. */
const ANSWER_BYTES = 1_048_576;
const ANSWER_BYTES_PER_SECOND = 8 * 1_048_576;
/** The most summaries written, and the most summaries and inventories read, per second. Each may read the log. */
const COMPARISONS_PER_SECOND = 40;

/** See the head of this file. */
export class EventRepair {
  readonly #context: SerfContext;
  readonly #log: EventLog;
  readonly #writeTokens = new TokenBucket(COMPARISONS_PER_SECOND);
  readonly #readTokens = new TokenBucket(COMPARISONS_PER_SECOND);
  /** When the events that we have sent so far are paid for. */
  #paidMs = -Infinity;
  #beginTime: LamportTime | undefined;

  constructor(context: SerfContext, log: EventLog) {
    this.#context = context;
    this.#log = log;
  }

  /**
   * No event before this time is fetched. Until the first call nothing is: a new member does not know yet which
   * events are older than itself.
   */
  beginAt(time: LamportTime): void {
    if (this.#beginTime === undefined || time > this.#beginTime) this.#beginTime = time;
  }

  /** The summary for an ack; `undefined` if there were no events lately. */
  summary(nowMs: number): Uint8Array | undefined {
    if (nowMs - this.#log.lastReceivedMs > HISTORY_MS || !this.#writeTokens.take(nowMs))
      return undefined;
    const ranges = this.#summaryRanges(nowMs);
    if (ranges.length === 0) return undefined;
    const sums = ranges.map((range) => sumOf(this.#log.within(range)));
    return encodeRepairMessage({ kind: "summary", from: this.#context.name, ranges, sums });
  }

  /** Asks a random member of ours for the events of these times. */
  ask(ranges: readonly TimeRange[], nowMs: number): void {
    const partner = ranges.length > 0 ? this.#context.swim.choosePromptMember() : undefined;
    if (partner !== undefined) this.#sendInventory(partner, { ranges, isReply: false }, nowMs);
  }

  /** Answers go only to the address that we know for a member, whoever has sent the message. */
  handle(message: SummaryMessage | InventoryMessage, nowMs: number): void {
    const partner = this.#context.registry.find(message.from)?.swimMember;
    if (partner === undefined || !this.#readTokens.take(nowMs)) return;
    if (message.kind === "summary") this.#compare(message, partner, nowMs);
    else this.#answer(message, partner, nowMs);
  }

  /** The earliest time that we fetch. */
  get #floor(): LamportTime {
    const { floor } = this.#log;
    return this.#beginTime !== undefined && this.#beginTime > floor ? this.#beginTime : floor;
  }

  /** Ranges without a hole between them, from the first event of the last minute to the last settled one. */
  #summaryRanges(nowMs: number): readonly TimeRange[] {
    const { events } = this.#log;
    const start = events.find(({ receivedMs }) => nowMs - receivedMs <= HISTORY_MS)?.lamportTime;
    const end = events.findLast(({ receivedMs }) => nowMs - receivedMs >= SETTLED_MS)?.lamportTime;
    if (start === undefined || end === undefined) return [];
    const ranges: TimeRange[] = [];
    const settledCount = countBefore(events, end + 1n);
    for (let last = end; last >= start;) {
      const count = countBefore(events, last + 1n);
      const size = Math.max(LEAST_RANGE_EVENTS, (settledCount - count) >> 1);
      const time = events[count - size]?.lamportTime ?? start;
      const first = time > start ? time : start;
      ranges.push({ first, last });
      last = first - 1n;
    }
    return ranges.toReversed();
  }

  #compare({ ranges, sums }: SummaryMessage, partner: Recipient, nowMs: number): void {
    const floor = this.#floor;
    const differing = ranges.filter((range, index) => {
      const events = this.#log.within(range);
      // The partner may have counted events that we do not want. If we have many, it will get our summary.
      if (range.first < floor) return events.length <= FEW_EVENTS;
      return sumOf(events) !== sums[index];
    });
    this.#sendInventory(partner, { ranges: differing, isReply: false }, nowMs);
  }

  #sendInventory(
    partner: Recipient,
    { isReply, ranges: wanted }: Pick<InventoryMessage, "ranges" | "isReply">,
    nowMs: number,
  ): void {
    if (this.#beginTime === undefined) return;
    const floor = this.#floor;
    const ranges: TimeRange[] = [];
    const fingerprints: number[] = [];
    for (const { first, last } of wanted) {
      if (last < floor || ranges.length === RANGE_LIMIT) continue;
      const range = { first: first < floor ? floor : first, last };
      const events = this.#log.within(range);
      if (fingerprints.length + events.length > FINGERPRINT_LIMIT) continue;
      ranges.push(range);
      for (const { fingerprint } of events) fingerprints.push(fingerprint);
    }
    if (ranges.length === 0) return;
    const from = this.#context.name;
    this.#send(partner, { kind: "inventory", from, ranges, fingerprints, isReply }, nowMs);
  }

  #answer(inventory: InventoryMessage, partner: Recipient, nowMs: number): void {
    const { isReply, ranges } = inventory;
    const onlyTheirs = new Set(inventory.fingerprints);
    const onlyOurs = ranges.flatMap((range) =>
      this.#log.within(range).filter(({ fingerprint }) => !onlyTheirs.delete(fingerprint)),
    );
    const afterMs = this.#context.sharedPast.beginMs(inventory.from, nowMs);
    const shared = onlyOurs.filter(({ receivedMs }) => receivedMs > afterMs);
    this.#sendEvents(partner, shared, nowMs);
    // Of the times before its own beginning this member knows nothing: the partner may really have lost those.
    const first = this.#log.minimumTime;
    const last = onlyOurs.findLast(({ receivedMs }) => receivedMs <= afterMs)?.lamportTime;
    if (last !== undefined && last >= first) {
      this.#send(partner, { kind: "withheld", ranges: [{ first, last }] }, nowMs);
    }
    if (onlyTheirs.size > 0 && !isReply) {
      this.#sendInventory(partner, { ranges, isReply: true }, nowMs);
    }
  }

  /** The oldest go first, since they are forgotten first. The partner asks again for the rest. */
  #sendEvents(partner: Recipient, missing: readonly LoggedEvent[], nowMs: number): void {
    if (missing.length === 0 || this.#paidMs > nowMs + SETTLED_MS) return;
    const events: UserEventMessage[] = [];
    let bytes = 0;
    for (const event of missing) {
      if (bytes >= ANSWER_BYTES || events.length === REPAIR_EVENT_LIMIT) break;
      bytes += event.bytes;
      events.push(messageOf(event));
    }
    this.#paidMs = Math.max(this.#paidMs, nowMs) + (1_000 * bytes) / ANSWER_BYTES_PER_SECOND;
    this.#send(partner, { kind: "missing-events", events }, nowMs);
  }

  #send(partner: Recipient, message: RepairMessage, nowMs: number): void {
    const { queues, swim } = this.#context;
    const encoded = encodeRepairMessage(message);
    if (encoded.length <= queues.payloadBytesLimit) swim.sendBestEffort(partner, encoded, nowMs);
    // SWIM reports a failure, and the next comparison makes up for it.
    else swim.sendReliable(partner, encoded, nowMs, () => {});
  }
}

function sumOf(events: readonly LoggedEvent[]): number {
  let sum = 0;
  for (const { fingerprint } of events) {
    sum += fingerprint;
    if (sum >= FINGERPRINT_SPAN) sum -= FINGERPRINT_SPAN;
  }
  return sum;
}
