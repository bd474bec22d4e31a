/**
 * Sends news at once, along a ring of all members.
 *
 * News does not wait for the next gossip round. A *fast round* sends it along the ring (`broadcast-tree.ts`).
 * Every member that receives it for the first time forwards it. Pings, acks and regular rounds bring it to the
 * members that the ring has missed.
 *
 * The first piece of news after a quiet time leaves at once. When there is much of it, the following pieces
 * wait a little, so that they share packets. Events wait at the collector (`event-collector.ts`), and a burst of them
 * on its way (`burst-batcher.ts`). Suspicions and failures wait for regular rounds (`packet-loss-throttle.ts`). Joins and leaves wait
 * for a short pause (`churn-throttle.ts`).
 *
 * Benefit: docs/evidence.md compares this policy with the plain one.
 *
 * Deviation: in the reference every hop waits for a round.
 *
 * Source: Demers et al. (1987) §1.4; behaviour specification §7.
 */
import { retransmitLimit } from "@x/gossip-broadcast";
import type { CoreContext } from "../../core-context.ts";
import { measureGossip } from "../../core/metrics.ts";
import { chooseRows } from "../../core/random-choice.ts";
import type { MemberRecord } from "../../members/member-record.ts";
import type { Timer } from "../../core/timer-table.ts";
import { TokenBucket } from "../../core/token-bucket.ts";
import { sizeOf, type Announcement, type GossipQueue } from "../gossip-queue.ts";
import type { PacketSender } from "../packet-sender.ts";
import type { EagerPeers } from "../eager-peers.ts";
import type { ReceivedPacket, GossipStrategy } from "../gossip-strategy.ts";
import { EventCollector } from "./event-collector.ts";
import { BurstBatcher } from "./burst-batcher.ts";
import { ChurnThrottle } from "./churn-throttle.ts";
import { CatchUpTrigger } from "./catch-up-trigger.ts";
import { BroadcastTree } from "./broadcast-tree.ts";
import { PacketLossThrottle } from "./packet-loss-throttle.ts";

/**
 * An event goes to this many members at most: our targets, and those that we serve in place of plain ones. So
 * a single member of ours serves a cluster of this size.
 */
const MAX_EVENT_TARGETS = 64;
/** The time between two fast rounds. All news that arrives in between is sent together. */
const MIN_ROUND_INTERVAL_MS = 5;
/** A socket has room for an event from each of this many members. So in a cluster of this size none waits on its way. */
const BURST_BATCHING_THRESHOLD_MEMBERS = 64;
/** The most packets for one target in one round, so that its socket has room for all. */
const PACKETS_PER_TARGET = 12;
/**
 * Plain members get only the packets that fit into this share of `eagerGossipPerSecond`. The rest is for floods of
 * events among our members, which can slow their senders and fetch what they miss.
 */
const STANDARD_PEER_RATE_FRACTION = 1 / 2;

/** The parts of the gossip that the policy uses. */
export interface EagerGossipParts {
  readonly broadcasts: GossipQueue;
  readonly sender: PacketSender;
  readonly eagerPeers: EagerPeers;
}

/** The default policy. */
export class EagerGossip implements GossipStrategy {
  readonly #context: CoreContext;
  readonly #broadcasts: GossipQueue;
  readonly #sender: PacketSender;
  readonly #catchUpTrigger: CatchUpTrigger;
  readonly #burstBatcher: BurstBatcher;
  readonly #tree: BroadcastTree;
  readonly #churn: ChurnThrottle;
  readonly #lossThrottle = new PacketLossThrottle();
  readonly #collector = new EventCollector();
  readonly #eagerPeers: EagerPeers;
  readonly #tokens: TokenBucket;
  readonly #standardPeerTokens: TokenBucket;
  #timer: Timer | undefined;
  #lastRoundMs = -Infinity;
  /** Whether the last fast round was above the rate limit. Then news is left to regular rounds. */
  #isRateLimited = false;
  /** The next fast round sends to the targets that are fewer places ahead than this. */
  #subtreeSize = 0;
  /** Whether it also sends to the collector. */
  #sendsToCollector = false;

  /** @param catchUp - called when all members should catch up (`catch-up-trigger.ts`). */
  constructor(
    context: CoreContext,
    { broadcasts, eagerPeers, sender }: EagerGossipParts,
    catchUp: (nowMs: number) => void,
  ) {
    const { options, table } = context;
    this.#context = context;
    this.#broadcasts = broadcasts;
    this.#sender = sender;
    this.#catchUpTrigger = new CatchUpTrigger(catchUp);
    this.#burstBatcher = new BurstBatcher(context.timers, broadcasts, sender);
    this.#tree = new BroadcastTree(table, options.name, (row) =>
      eagerPeers.usesStandardGossip(row),
    );
    this.#churn = new ChurnThrottle(context.timers, sender);
    this.#eagerPeers = eagerPeers;
    this.#tokens = new TokenBucket(options.eagerGossipPerSecond);
    this.#standardPeerTokens = new TokenBucket(
      options.eagerGossipPerSecond * STANDARD_PEER_RATE_FRACTION,
    );
  }

  updateQueued(broadcasts: Announcement, nowMs: number): void {
    const { isOwn, topic } = broadcasts;
    if (!isOwn) {
      const memberCount = this.#context.table.size;
      this.#churn.note(memberCount, nowMs);
      this.#catchUpTrigger.note(topic, memberCount, nowMs);
    }
    if (this.#lossThrottle.defersToRound(topic, this.#transmissionLimit, nowMs)) return;
    this.#subtreeSize = Math.max(this.#subtreeSize, this.#subtreeSizeOf(broadcasts, nowMs));
    this.#requestRound(nowMs, isOwn ? MIN_ROUND_INTERVAL_MS : this.#updateBatchDelayMs(nowMs));
  }

  userBroadcastsQueued(count: number, nowMs: number): void {
    // The collector has not seen these events yet, so they do not tell whether it gathers.
    const usesCollector = this.#collector.isUsed(nowMs);
    this.#collector.note(count, nowMs);
    this.#scheduleEventRound({ count, usesCollector }, nowMs);
  }

  packetReceived(packet: ReceivedPacket, nowMs: number): void {
    const collector = this.#collector;
    const broadcasts = packet.messages
      .map(({ verdict }) => verdict)
      .filter((one) => one.kind === "new");
    if (broadcasts.length > 0) collector.note(broadcasts.length, nowMs);
    else if (!collector.mayHaveBatchInFlight(nowMs)) return;
    if (!this.#isActiveCollector(nowMs) && this.#forward(packet, nowMs)) {
      for (const verdict of broadcasts) verdict.countAsSent();
    } else if (broadcasts.length > 0) {
      this.#scheduleEventRound(
        { count: broadcasts.length, usesCollector: collector.isUsed(nowMs) },
        nowMs,
      );
    }
  }

  roundBegins(nowMs: number): boolean {
    const { gossipIntervalMs } = this.#context.options;
    // Our own refutation must not wait.
    const mayWait = this.#broadcasts.aboutSelf.size === 0;
    if (mayWait && this.#lossThrottle.skipsRound(this.#transmissionLimit, nowMs)) return false;
    if (this.#broadcasts.depth > 0 || this.#context.delegate.needsRounds?.() === true) return true;
    return !this.#collector.skipsRound(gossipIntervalMs, nowMs);
  }

  get takesFreshBroadcasts(): boolean {
    return this.#timer !== undefined && !this.#isRateLimited;
  }

  get lastBurstMs(): number {
    return this.#catchUpTrigger.lastBurstMs;
  }

  /** Plans the fast round for events that must go to the whole ring: from us, or through the collector. */
  #scheduleEventRound(
    { count, usesCollector }: { readonly count: number; readonly usesCollector: boolean },
    nowMs: number,
  ): void {
    const collector = this.#collector;
    const isActiveCollector = this.#isActiveCollector(nowMs);
    const delayMs = collector.isFullWith(count)
      ? MIN_ROUND_INTERVAL_MS
      : collector.batchDelayMs(nowMs);
    if (usesCollector && !isActiveCollector) {
      this.#sendsToCollector = true;
      return this.#requestRound(nowMs, Math.max(MIN_ROUND_INTERVAL_MS, delayMs / 4));
    }
    collector.noteTreeTraffic(nowMs);
    this.#subtreeSize = Infinity;
    this.#requestRound(nowMs, isActiveCollector ? delayMs : MIN_ROUND_INTERVAL_MS);
  }

  /**
   * Forwards a packet of events to our part of the ring: the members that its sender does not reach itself.
   *
   * @returns false if it did not come along the ring, or if we may not send so many datagrams.
   */
  #forward({ isProbe, messages, source }: ReceivedPacket, nowMs: number): boolean {
    if (isProbe) return false;
    const limit = this.#transmissionLimit;
    const subtreeSize = this.#tree.subtreeSizeFrom(source, limit, nowMs);
    const parts = messages
      .filter(({ verdict }) => verdict.kind !== "refused")
      .map(({ encoded }) => encoded);
    if (subtreeSize === Infinity || parts.length === 0) return false;
    if (sizeOf(parts) > this.#broadcasts.packetBytes) return false;
    this.#collector.noteTreeTraffic(nowMs);
    const rows = this.#tree.targets(limit, nowMs, subtreeSize, MAX_EVENT_TARGETS);
    const receivers = this.#applyRateLimit(rows, nowMs);
    if (receivers === undefined) return false;
    if (this.#context.table.size <= BURST_BATCHING_THRESHOLD_MEMBERS)
      this.#sender.sendToAll(receivers, parts);
    else this.#burstBatcher.forward(receivers, parts, nowMs);
    return true;
  }

  /**
   * Decides which of these members get the next packet: all, or only those that are not plain (`PLAIN_SHARE`).
   *
   * @returns `undefined` above the rate limit.
   */
  #applyRateLimit(rows: readonly number[], nowMs: number): MemberRecord[] | undefined {
    const eagerPeers = rows.filter((row) => !this.#eagerPeers.usesStandardGossip(row));
    const admitted =
      eagerPeers.length === rows.length || this.#takeStandardPeerTokens(nowMs) ? rows : eagerPeers;
    if (admitted.length === 0 && rows.length > 0) return undefined;
    if (!admitted.every(() => this.#tokens.take(nowMs))) return undefined;
    return admitted.map((row) => this.#context.table.record(row));
  }

  /**
   * Takes as many tokens as we would need to send the packet to all our targets. Otherwise a member that serves
   * only one plain member would give it many more packets than the member where they begin may.
   */
  #takeStandardPeerTokens(nowMs: number): boolean {
    const rows = this.#tree.targets(this.#transmissionLimit, nowMs, Infinity, MAX_EVENT_TARGETS);
    return rows.every(() => this.#standardPeerTokens.take(nowMs));
  }

  /** New metadata goes only to our part of the ring. Other news goes to all targets: the ring may have changed. */
  #subtreeSizeOf({ source, topic }: Announcement, nowMs: number): number {
    if (topic !== "update" || source === undefined || this.#churn.isChurnHigh(nowMs)) {
      return Infinity;
    }
    return this.#tree.subtreeSizeFrom(source, this.#transmissionLimit, nowMs);
  }

  get #transmissionLimit(): number {
    const { options, table } = this.#context;
    return Math.max(1, retransmitLimit(options.retransmitMultiplier, table.size));
  }

  /** Whether we are the collector, and there are enough events to gather them. */
  #isActiveCollector(nowMs: number): boolean {
    if (!this.#collector.isBatching(nowMs)) return false;
    const { options, table } = this.#context;
    const row = this.#tree.collector(nowMs);
    return row !== undefined && table.record(row).name === options.name;
  }

  /** The pause between fast rounds for news about members. */
  #updateBatchDelayMs(nowMs: number): number {
    return Math.max(MIN_ROUND_INTERVAL_MS, this.#churn.batchDelayMs(nowMs));
  }

  #requestRound(nowMs: number, delayMs: number): void {
    const { timers } = this.#context;
    // Even without a pause, use a timer: then all news that arrived together leaves together.
    const dueMs = Math.max(nowMs, this.#lastRoundMs + delayMs);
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
    const isChurnHigh = this.#churn.isChurnHigh(nowMs);
    // In a mass join members see different rings. So half of the transmissions are left to regular rounds.
    const limit = Math.ceil(this.#transmissionLimit / (isChurnHigh ? 2 : 1));
    // News about members gets no extra targets, because every member sends it to all of its own.
    const maxTargets = this.#broadcasts.depth > 0 ? limit : MAX_EVENT_TARGETS;
    const rows = this.#tree.targets(limit, nowMs, this.#subtreeSize, maxTargets);
    const subtreeSize = this.#subtreeSize;
    const sendsToCollector = this.#sendsToCollector;
    const collector = sendsToCollector ? this.#tree.collector(nowMs) : undefined;
    if (collector !== undefined && !rows.includes(collector)) rows.push(collector);
    this.#subtreeSize = 0;
    this.#sendsToCollector = false;
    if (rows.length === 0) return;
    for (let packet = 0; packet < PACKETS_PER_TARGET; packet += 1) {
      const receivers = this.#applyRateLimit(rows, nowMs);
      this.#isRateLimited = receivers === undefined;
      if (receivers === undefined) return;
      const parts = this.#takePacket(rows.length, nowMs);
      if (parts.length === 0) return;
      this.#sender.sendToAll([...receivers, ...this.#chooseDeadTargets(rows.length, nowMs)], parts);
      if (!this.#broadcasts.hasFresh) return;
    }
    // The rest takes the same way, so that it does not overtake what was sent.
    this.#subtreeSize = Math.max(this.#subtreeSize, subtreeSize);
    this.#sendsToCollector ||= sendsToCollector;
    this.#requestRound(nowMs, this.#updateBatchDelayMs(nowMs));
  }

  /** A single event travels alone. If there is more news, older events fill the rest of the packet. */
  #takePacket(copies: number, nowMs: number): Uint8Array[] {
    const { depth, userBroadcasts: userShare } = this.#broadcasts;
    if (depth === 0 && !this.#collector.isBatching(nowMs)) {
      const fresh = userShare.takeFresh(this.#broadcasts.packetBytes);
      if (fresh.length > 0) return fresh;
    }
    return this.#broadcasts.takePacket({ copies, excludesFresh: false });
  }

  /**
   * Dead members that get a packet too. They are not in the ring, but a member that was declared dead by mistake
   * must hear of it to refute. They are chosen as often as regular rounds would choose them.
   */
  #chooseDeadTargets(liveTargetCount: number, nowMs: number): readonly MemberRecord[] {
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
