/**
 * Sends news at once, along a ring of all members.
 *
 * News does not wait for the next gossip round. A *fast round* sends it along the ring (`spread-ring.ts`).
 * Every member that receives it for the first time forwards it. Pings, acks and regular rounds bring it to the
 * members that the ring has missed.
 *
 * The first piece of news after a quiet time leaves at once. When there is much of it, the following pieces
 * wait a little, so that they share packets. Events wait at the collector (`collector.ts`), and a burst of them
 * on its way (`gathering.ts`). Suspicions and failures wait for regular rounds (`trouble.ts`). Joins and leaves wait
 * for a short pause (`many-changes.ts`).
 *
 * Benefit: docs/evidence.md compares this policy with the plain one.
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
import type { PromptMembers } from "../prompt-members.ts";
import type { ReceivedPacket, SpreadPolicy } from "../spread-policy.ts";
import { Collector } from "./collector.ts";
import { Gathering } from "./gathering.ts";
import { ManyChanges } from "./many-changes.ts";
import { MissedNews } from "./missed-news.ts";
import { SpreadRing } from "./spread-ring.ts";
import { Trouble } from "./trouble.ts";

/**
 * An event goes to this many members at most: our targets, and those that we serve in place of plain ones. So
 * a single member of ours serves a cluster of this size.
 */
const MOST_EVENT_TARGETS = 64;
/** The time between two fast rounds. All news that arrives in between is sent together. */
const PAUSE_MS = 5;
/** A socket has room for an event from each of this many members. So in a cluster of this size none waits on its way. */
const FEW_SENDERS = 64;
/** The most packets for one target in one round, so that its socket has room for all. */
const PACKETS_PER_TARGET = 12;
/**
 * Plain members get only the packets that fit into this share of `eagerGossipPerSecond`. The rest is for floods of
 * events among our members, which can slow their senders and fetch what they miss.
 */
const PLAIN_SHARE = 1 / 2;

/** The parts of the gossip that the policy uses. */
export interface FastSpreadParts {
  readonly news: NewsQueue;
  readonly sender: PacketSender;
  readonly prompt: PromptMembers;
}

/** The default policy. */
export class FastSpread implements SpreadPolicy {
  readonly #context: CoreContext;
  readonly #news: NewsQueue;
  readonly #sender: PacketSender;
  readonly #missed: MissedNews;
  readonly #gathering: Gathering;
  readonly #ring: SpreadRing;
  readonly #changes: ManyChanges;
  readonly #trouble = new Trouble();
  readonly #collector = new Collector();
  readonly #prompt: PromptMembers;
  readonly #tokens: TokenBucket;
  readonly #plainTokens: TokenBucket;
  #timer: Timer | undefined;
  #lastRoundMs = -Infinity;
  /** Whether the last fast round was above the rate limit. Then news is left to regular rounds. */
  #isOverRate = false;
  /** The next fast round sends to the targets that are fewer places ahead than this. */
  #reach = 0;
  /** Whether it also sends to the collector. */
  #tellsCollector = false;

  /** @param catchUp - called when all members should catch up (`missed-news.ts`). */
  constructor(
    context: CoreContext,
    { news, prompt, sender }: FastSpreadParts,
    catchUp: (nowMs: number) => void,
  ) {
    const { options, table } = context;
    this.#context = context;
    this.#news = news;
    this.#sender = sender;
    this.#missed = new MissedNews(catchUp);
    this.#gathering = new Gathering(context.timers, news, sender);
    this.#ring = new SpreadRing(table, options.name, (row) => prompt.isPlain(row));
    this.#changes = new ManyChanges(context.timers, sender);
    this.#prompt = prompt;
    this.#tokens = new TokenBucket(options.eagerGossipPerSecond);
    this.#plainTokens = new TokenBucket(options.eagerGossipPerSecond * PLAIN_SHARE);
  }

  newsQueued(news: Announcement, nowMs: number): void {
    const { isOwn, topic } = news;
    if (!isOwn) {
      const memberCount = this.#context.table.size;
      this.#changes.note(memberCount, nowMs);
      this.#missed.note(topic, memberCount, nowMs);
    }
    if (this.#trouble.delays(topic, this.#transmissionLimit, nowMs)) return;
    this.#reach = Math.max(this.#reach, this.#reachOf(news, nowMs));
    this.#requestRound(nowMs, isOwn ? PAUSE_MS : this.#pauseMs(nowMs));
  }

  userNewsQueued(count: number, nowMs: number): void {
    // The collector has not seen these events yet, so they do not tell whether it gathers.
    const usesCollector = this.#collector.isUsed(nowMs);
    this.#collector.note(count, nowMs);
    this.#planEvents({ count, usesCollector }, nowMs);
  }

  packetReceived(packet: ReceivedPacket, nowMs: number): void {
    const collector = this.#collector;
    const news = packet.messages.map(({ verdict }) => verdict).filter((one) => one.kind === "new");
    if (news.length > 0) collector.note(news.length, nowMs);
    else if (!collector.mayReturn(nowMs)) return;
    if (!this.#gathers(nowMs) && this.#forward(packet, nowMs)) {
      for (const verdict of news) verdict.countAsSent();
    } else if (news.length > 0) {
      this.#planEvents({ count: news.length, usesCollector: collector.isUsed(nowMs) }, nowMs);
    }
  }

  roundBegins(nowMs: number): boolean {
    const { gossipIntervalMs } = this.#context.options;
    // Our own refutation must not wait.
    const mayWait = this.#news.own.size === 0;
    if (mayWait && this.#trouble.skipsRound(this.#transmissionLimit, nowMs)) return false;
    if (this.#news.depth > 0 || this.#context.delegate.needsRounds?.() === true) return true;
    return !this.#collector.skipsRound(gossipIntervalMs, nowMs);
  }

  get takesFreshNews(): boolean {
    return this.#timer !== undefined && !this.#isOverRate;
  }

  get muchNewsMs(): number {
    return this.#missed.muchNewsMs;
  }

  /** Plans the fast round for events that must go to the whole ring: from us, or through the collector. */
  #planEvents(
    { count, usesCollector }: { readonly count: number; readonly usesCollector: boolean },
    nowMs: number,
  ): void {
    const collector = this.#collector;
    const gathers = this.#gathers(nowMs);
    const pauseMs = collector.isFullWith(count) ? PAUSE_MS : collector.pauseMs(nowMs);
    if (usesCollector && !gathers) {
      this.#tellsCollector = true;
      return this.#requestRound(nowMs, Math.max(PAUSE_MS, pauseMs / 4));
    }
    collector.noteRing(nowMs);
    this.#reach = Infinity;
    this.#requestRound(nowMs, gathers ? pauseMs : PAUSE_MS);
  }

  /**
   * Forwards a packet of events to our part of the ring: the members that its sender does not reach itself.
   *
   * @returns false if it did not come along the ring, or if we may not send so many datagrams.
   */
  #forward({ isProbe, messages, source }: ReceivedPacket, nowMs: number): boolean {
    if (isProbe) return false;
    const limit = this.#transmissionLimit;
    const reach = this.#ring.reachAfter(source, limit, nowMs);
    const parts = messages
      .filter(({ verdict }) => verdict.kind !== "refused")
      .map(({ encoded }) => encoded);
    if (reach === Infinity || parts.length === 0) return false;
    if (sizeOf(parts) > this.#news.packetBytes) return false;
    this.#collector.noteRing(nowMs);
    const rows = this.#ring.targets(limit, nowMs, reach, MOST_EVENT_TARGETS);
    const receivers = this.#admit(rows, nowMs);
    if (receivers === undefined) return false;
    if (this.#context.table.size <= FEW_SENDERS) this.#sender.sendToAll(receivers, parts);
    else this.#gathering.forward(receivers, parts, nowMs);
    return true;
  }

  /**
   * Decides which of these members get the next packet: all, or only those that are not plain (`PLAIN_SHARE`).
   *
   * @returns `undefined` above the rate limit.
   */
  #admit(rows: readonly number[], nowMs: number): MemberRecord[] | undefined {
    const prompt = rows.filter((row) => !this.#prompt.isPlain(row));
    const admitted = prompt.length === rows.length || this.#takePlainTokens(nowMs) ? rows : prompt;
    if (admitted.length === 0 && rows.length > 0) return undefined;
    if (!admitted.every(() => this.#tokens.take(nowMs))) return undefined;
    return admitted.map((row) => this.#context.table.record(row));
  }

  /**
   * Takes as many tokens as we would need to send the packet to all our targets. Otherwise a member that serves
   * only one plain member would give it many more packets than the member where they begin may.
   */
  #takePlainTokens(nowMs: number): boolean {
    const rows = this.#ring.targets(this.#transmissionLimit, nowMs, Infinity, MOST_EVENT_TARGETS);
    return rows.every(() => this.#plainTokens.take(nowMs));
  }

  /** New metadata goes only to our part of the ring. Other news goes to all targets: the ring may have changed. */
  #reachOf({ source, topic }: Announcement, nowMs: number): number {
    if (topic !== "update" || source === undefined || this.#changes.areMany(nowMs)) {
      return Infinity;
    }
    return this.#ring.reachAfter(source, this.#transmissionLimit, nowMs);
  }

  get #transmissionLimit(): number {
    const { options, table } = this.#context;
    return Math.max(1, retransmitLimit(options.retransmitMultiplier, table.size));
  }

  /** Whether we are the collector, and there are enough events to gather them. */
  #gathers(nowMs: number): boolean {
    if (!this.#collector.gathers(nowMs)) return false;
    const { options, table } = this.#context;
    const row = this.#ring.collector(nowMs);
    return row !== undefined && table.record(row).name === options.name;
  }

  /** The pause between fast rounds for news about members. */
  #pauseMs(nowMs: number): number {
    return Math.max(PAUSE_MS, this.#changes.pauseMs(nowMs));
  }

  #requestRound(nowMs: number, pauseMs: number): void {
    const { timers } = this.#context;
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
    const hasManyChanges = this.#changes.areMany(nowMs);
    // In a mass join members see different rings. So half of the transmissions are left to regular rounds.
    const limit = Math.ceil(this.#transmissionLimit / (hasManyChanges ? 2 : 1));
    // News about members gets no extra targets, because every member sends it to all of its own.
    const mostTargets = this.#news.depth > 0 ? limit : MOST_EVENT_TARGETS;
    const rows = this.#ring.targets(limit, nowMs, this.#reach, mostTargets);
    const reach = this.#reach;
    const tellsCollector = this.#tellsCollector;
    const collector = tellsCollector ? this.#ring.collector(nowMs) : undefined;
    if (collector !== undefined && !rows.includes(collector)) rows.push(collector);
    this.#reach = 0;
    this.#tellsCollector = false;
    if (rows.length === 0) return;
    for (let packet = 0; packet < PACKETS_PER_TARGET; packet += 1) {
      const receivers = this.#admit(rows, nowMs);
      this.#isOverRate = receivers === undefined;
      if (receivers === undefined) return;
      const parts = this.#takePacket(rows.length, nowMs);
      if (parts.length === 0) return;
      this.#sender.sendToAll([...receivers, ...this.#chooseDead(rows.length, nowMs)], parts);
      if (!this.#news.hasFresh) return;
    }
    // The rest takes the same way, so that it does not overtake what was sent.
    this.#reach = Math.max(this.#reach, reach);
    this.#tellsCollector ||= tellsCollector;
    this.#requestRound(nowMs, this.#pauseMs(nowMs));
  }

  /** A single event travels alone. If there is more news, older events fill the rest of the packet. */
  #takePacket(copies: number, nowMs: number): Uint8Array[] {
    const { depth, userShare } = this.#news;
    if (depth === 0 && !this.#collector.gathers(nowMs)) {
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
    const rows = chooseRows(random, table.size, Math.floor(expected + random()), (row) =>
      table.isRecentlyDead(row, nowMs - options.gossipToTheDeadMs),
    );
    return rows.map((row) => table.record(row));
  }
}
