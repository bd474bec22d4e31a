/**
 * Sends news at once, along a ring of all members.
 *
 * News does not wait for the next gossip round. A *fast round* sends it along the ring (`spread-ring.ts`).
 * Every member that receives it for the first time does the same. Pings, acks and regular rounds repair what
 * the ring has missed. On a healthy network events need no rounds (`round-rest.ts`).
 *
 * The first piece of news after a quiet time leaves at once. When there is much of it, the following pieces
 * wait a little and share packets: events at the collector (`collector.ts`), suspicions and failures in
 * regular rounds (`trouble.ts`), joins and leaves in a pause (`many-changes.ts`). Members that have just joined
 * get their news from their seed (`newcomers.ts`).
 *
 * Benefit, in a simulation with 16 members and 10 events per second: all have an event after 4 ms instead of
 * 335, with 685 datagrams per member and minute instead of 1,009. When 300 members join within 0.3 s, all agree
 * after 1 s instead of 7 s.
 *
 * Deviation: in the reference every hop waits for a round.
 *
 * Source: Demers et al. (1987) §1.4; behaviour specification §7.
 */
import { retransmitLimit } from "@x/gossip-broadcast";
import type { CoreContext } from "../../core-context.ts";
import { measureGossip } from "../../core/measure.ts";
import { chooseRows } from "../../core/random-choice.ts";
import type { MemberRecord } from "../../members/member-record.ts";
import type { Timer } from "../../core/timer-table.ts";
import { TokenBucket } from "../../core/token-bucket.ts";
import { sizeOf, type Announcement, type NewsQueue } from "../news-queue.ts";
import type { PacketSender } from "../packet-sender.ts";
import type { ReceivedNews, SpreadPolicy, StatePurpose } from "../spread-policy.ts";
import { Collector } from "./collector.ts";
import { ManyChanges } from "./many-changes.ts";
import { Newcomers } from "./newcomers.ts";
import { isOldNews } from "./old-news.ts";
import { PROMPT_BIT, PromptMembers } from "./prompt-members.ts";
import { RoundRest } from "./round-rest.ts";
import { SpreadRing } from "./spread-ring.ts";
import { Trouble } from "./trouble.ts";
import type { PushPullMessage } from "../../wire/index.ts";

/**
 * An event goes to this many members at most: our targets, and those that we serve in place of plain ones. So
 * a single member of ours serves a cluster of this size.
 */
const MOST_EVENT_TARGETS = 64;
/** The time between two fast rounds. All news that arrives in between is sent together. */
const PAUSE_MS = 5;
/** In clusters above this size, members catch up after a mass join (`exchange/catch-up.ts`). */
const GAP_MEMBERS = 32;
/** The most packets for one target in one round. About 400 small events, so that receivers still accept all. */
const PACKETS_PER_TARGET = 12;

/** The default policy. */
export class FastSpread implements SpreadPolicy {
  readonly pingMark: number;
  readonly #context: CoreContext;
  readonly #news: NewsQueue;
  readonly #sender: PacketSender;
  readonly #manyChangesBegin: (nowMs: number) => void;
  readonly #ring: SpreadRing;
  readonly #changes: ManyChanges;
  readonly #trouble = new Trouble();
  readonly #collector: Collector;
  readonly #rest: RoundRest;
  readonly #tokens: TokenBucket;
  readonly #promptMembers: PromptMembers;
  readonly #newcomers: Newcomers;
  #timer: Timer | undefined;
  #lastRoundMs = -Infinity;
  /** Whether the last fast round was above the rate limit. Then news is left to regular rounds. */
  #isOverRate = false;
  #mayLeaveGaps = false;
  /** To whom the next round sends: members of the ring that are fewer places ahead than this, and the collector. */
  #reach = 0;
  #tellsCollector = false;

  /** @param manyChangesBegin - called when so many members join or leave that some news may get lost. */
  constructor(
    context: CoreContext,
    news: NewsQueue,
    sender: PacketSender,
    manyChangesBegin: (nowMs: number) => void,
  ) {
    const { options, table } = context;
    const promptMembers = new PromptMembers(table, options.name);
    this.#context = context;
    this.#news = news;
    this.#sender = sender;
    this.#manyChangesBegin = manyChangesBegin;
    this.#promptMembers = promptMembers;
    this.#ring = new SpreadRing(table, options.name, (row) => promptMembers.isPlain(row));
    this.#changes = new ManyChanges(context.timers, sender);
    this.#newcomers = new Newcomers(table);
    this.#collector = new Collector();
    this.#rest = new RoundRest(options);
    this.#tokens = new TokenBucket(options.eagerGossipPerSecond);
    this.pingMark = this.#isOn ? PROMPT_BIT : 0;
  }

  newsQueued(news: Announcement, nowMs: number): void {
    const { isOwn, topic } = news;
    if (!isOwn) this.#noteChange(nowMs);
    if (topic !== "join") this.#newcomers.endWait();
    if (nowMs < this.#newcomers.waitUntilMs) return;
    if (this.#trouble.delays(topic, this.#transmissionLimit, nowMs)) return;
    this.#reach = Math.max(this.#reach, this.#reachOf(news, nowMs));
    this.#requestRound(nowMs, isOwn ? PAUSE_MS : this.#pauseMs(nowMs));
  }

  userNewsQueued(received: ReceivedNews | undefined, count: number, nowMs: number): void {
    if (!this.#isOn) return;
    this.#newcomers.endWait();
    const collector = this.#collector;
    collector.note(count, nowMs);
    const gathers = collector.gathers(nowMs) && this.#isCollector(nowMs);
    if (!gathers && received !== undefined && this.#passOn(received, nowMs)) return;
    this.#rest.noteOtherNews(this.#transmissionLimit, nowMs);
    const pauseMs = collector.isFullWith(count) ? PAUSE_MS : collector.pauseMs(nowMs);
    if (!gathers && collector.isUsed(nowMs)) {
      this.#tellsCollector = true;
      collector.noteTold(nowMs);
      return this.#requestRound(nowMs, Math.max(PAUSE_MS, pauseMs / 4));
    }
    collector.noteRing(nowMs);
    this.#reach = Infinity;
    this.#requestRound(nowMs, gathers ? pauseMs : PAUSE_MS);
  }

  userNewsRepeated(received: ReceivedNews): void {
    if (this.#collector.mayReturn(received.atMs)) this.#passOn(received, received.atMs);
  }

  slowNewsQueued(nowMs: number): void {
    this.#rest.noteOtherNews(this.#transmissionLimit, nowMs);
  }

  roundsRestUntilMs(nowMs: number): number {
    const restUntilMs = this.#news.depth > 0 ? -Infinity : this.#rest.untilMs(nowMs);
    return Math.max(restUntilMs, this.#newcomers.waitUntilMs);
  }

  roundBegins(nowMs: number): boolean {
    const { gossipIntervalMs } = this.#context.options;
    // Our own refutation must not wait.
    const mayWait = this.#news.own.size === 0;
    if (mayWait && this.#trouble.skipsRound(this.#transmissionLimit, nowMs)) return false;
    return this.#news.depth > 0 || !this.#collector.skipsRound(gossipIntervalMs, nowMs);
  }

  get takesFreshNews(): boolean {
    return this.#timer !== undefined && !this.#isOverRate;
  }

  isOldNews(state: PushPullMessage, purpose: StatePurpose): boolean {
    const { options, table } = this.#context;
    return isOldNews(state, purpose, table, options.name);
  }

  joinServed(row: number, nowMs: number): void {
    this.#newcomers.add(row, nowMs);
  }

  joinAnswered(nowMs: number): void {
    this.#newcomers.noteOwnJoin(nowMs);
  }

  get manyChangesMs(): number {
    return this.#changes.rate.highMs;
  }

  pingReceived(row: number, sequenceNumber: number, nowMs: number): void {
    this.#promptMembers.notePing(row, sequenceNumber, nowMs);
    if (this.#promptMembers.isPlain(row)) this.#rest.noteDoubt(nowMs);
  }

  pingMissed(nowMs: number): void {
    this.#rest.noteDoubt(nowMs);
  }

  get isEveryonePrompt(): boolean {
    return this.#promptMembers.isEverybody;
  }

  /** Without gossip rounds there are no fast ones either. */
  get #isOn(): boolean {
    const { gossipFanout, gossipIntervalMs } = this.#context.options;
    return gossipFanout > 0 && gossipIntervalMs > 0;
  }

  /**
   * Forwards a packet of events to our part of the ring: the members that its sender does not reach itself.
   *
   * @returns false if it did not come along the ring.
   */
  #passOn({ isProbe, messages, source }: ReceivedNews, nowMs: number): boolean {
    if (isProbe) return false;
    const { table } = this.#context;
    const limit = this.#transmissionLimit;
    const reach = this.#ring.reachAfter(source, limit, nowMs);
    if (reach === Infinity || sizeOf(messages) > this.#news.packetBytes) return false;
    this.#collector.noteRing(nowMs);
    const rows = this.#ring.targets(limit, nowMs, reach, MOST_EVENT_TARGETS);
    if (!rows.every(() => this.#tokens.take(nowMs))) return false;
    const areMany = this.#collector.gathers(nowMs);
    const isSteady = this.#collector.isSteady(nowMs);
    this.#rest.noteRing(areMany, nowMs);
    const targets = rows.map((row) => table.record(row));
    // Dead members may still hear, but nobody pings them. One packet replaces the rounds that rest.
    const tellsDead = table.count("dead") > 0 && !isSteady && this.roundsRestUntilMs(nowMs) > nowMs;
    if (tellsDead) targets.push(...this.#chooseDead(limit, nowMs).slice(0, 1));
    this.#sender.sendToAll(targets, messages);
    const copies = isSteady && !areMany ? this.#rest.ringWorth(limit, nowMs) : 1;
    // If a fast round waits, there may be other new events, which it has to send.
    if (this.#timer === undefined) this.#news.userShare.countAsSent(messages, copies);
    return true;
  }

  /** New metadata needs only our part of the ring, like an event. Other news means that the ring has gaps. */
  #reachOf({ source, topic }: Announcement, nowMs: number): number {
    const isCalm = this.#rest.isRingReliable(nowMs) && !this.#changes.rate.isHigh(nowMs);
    if (topic !== "update" || source === undefined || !isCalm) return Infinity;
    return this.#ring.reachAfter(source, this.#transmissionLimit, nowMs);
  }

  get #transmissionLimit(): number {
    const { options, table } = this.#context;
    return Math.max(1, retransmitLimit(options.retransmitMultiplier, table.size));
  }

  #isCollector(nowMs: number): boolean {
    const { options, table } = this.#context;
    const row = this.#ring.collector(nowMs);
    return row !== undefined && table.record(row).name === options.name;
  }

  #noteChange(nowMs: number): void {
    const couldLeaveGaps = this.#mayLeaveGaps;
    this.#changes.note(this.#context.table.size, nowMs);
    this.#mayLeaveGaps = this.#context.table.size > GAP_MEMBERS && this.#changes.rate.isHigh(nowMs);
    if (this.#mayLeaveGaps && !couldLeaveGaps) this.#manyChangesBegin(nowMs);
  }

  /** The pause between fast rounds for news about members. */
  #pauseMs(nowMs: number): number {
    return Math.max(PAUSE_MS, this.#changes.pauseMs(nowMs));
  }

  #requestRound(nowMs: number, pauseMs: number): void {
    const { timers } = this.#context;
    if (!this.#isOn) return;
    // Even without a pause, use a timer: then all news that arrived together leaves together.
    const dueMs = Math.max(nowMs, this.#lastRoundMs + pauseMs);
    if (this.#timer !== undefined) {
      if (this.#timer.dueMs > dueMs) timers.move(this.#timer, dueMs);
      return;
    }
    this.#timer = timers.set(dueMs, (tickMs) => {
      this.#timer = undefined;
      this.#lastRoundMs = tickMs;
      this.#collector.noteRound();
      measureGossip(this.#context.measure, () => this.#sendRound(tickMs));
    });
  }

  /** Sends news to our targets in the ring, or events to the collector. */
  #sendRound(nowMs: number): void {
    const hasManyChanges = this.#changes.rate.isHigh(nowMs);
    // In a mass join members see different rings. So half of the transmissions are left to regular rounds.
    const limit = Math.ceil(this.#transmissionLimit / (hasManyChanges ? 2 : 1));
    // News about members gets no extra targets, because every member sends it to all of its own.
    const mostTargets = this.#news.depth > 0 ? limit : MOST_EVENT_TARGETS;
    const rows = this.#ring.targets(limit, nowMs, this.#reach, mostTargets);
    const collector = this.#tellsCollector ? this.#ring.collector(nowMs) : undefined;
    if (collector !== undefined && !rows.includes(collector)) rows.push(collector);
    this.#reach = 0;
    this.#tellsCollector = false;
    if (rows.length === 0) return;
    const newcomers = this.#news.others.freshSize > 0 ? this.#newcomers.rows(nowMs) : [];
    const receivers = [...rows, ...newcomers.filter((row) => !rows.includes(row))];
    const targets = receivers.map((row) => this.#context.table.record(row));
    for (let packet = 0; packet < PACKETS_PER_TARGET; packet += 1) {
      this.#isOverRate = !rows.every(() => this.#tokens.take(nowMs));
      if (this.#isOverRate) return;
      const parts = this.#takePacket(rows.length, nowMs);
      if (parts.length === 0) return;
      this.#sender.sendToAll([...targets, ...this.#chooseDead(rows.length, nowMs)], parts);
      if (!this.#news.hasFresh) return;
    }
    this.#reach = Infinity;
    this.#requestRound(nowMs, this.#pauseMs(nowMs));
  }

  /** Older events come along only if pings and acks may not be enough to repeat them. */
  #takePacket(copies: number, nowMs: number): Uint8Array[] {
    const { depth, userShare } = this.#news;
    const isBusy = depth > 0 || userShare.isCrowded || this.#collector.gathers(nowMs);
    if (!isBusy && this.#rest.isRingReliable(nowMs)) {
      const fresh = userShare.takeFresh(this.#news.packetBytes);
      if (fresh.length > 0) return fresh;
    }
    return this.#news.takePacket({ copies, leavesFresh: false });
  }

  /**
   * Dead members that get a packet too. They are not in the ring, but a member that was declared dead by mistake
   * must hear of it to refute. They are chosen as often as regular rounds would choose them.
   */
  #chooseDead(liveTargetCount: number, nowMs: number): readonly MemberRecord[] {
    const { options, random, table } = this.#context;
    const deadCount = table.count("dead");
    if (deadCount === 0) return [];
    const expected = (liveTargetCount * deadCount) / table.liveCount;
    const rows = chooseRows(random, table.size, Math.floor(expected + random()), (row) => {
      const isRecent = nowMs - table.changedMs(row) <= options.gossipToTheDeadMs;
      return table.state(row) === "dead" && isRecent;
    });
    return rows.map((row) => table.record(row));
  }
}
