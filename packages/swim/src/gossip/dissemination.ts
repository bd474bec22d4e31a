/**
 * How news spreads in plain SWIM: in gossip rounds, and piggybacked on every ping and ack.
 *
 * Every `gossipIntervalMs` a member sends its news to `gossipFanout` others, chosen at random. It sends
 * each piece of news λ·log n times and then forgets it. If some members still miss it, an exchange of state
 * repairs that (`exchange/push-pull.ts`). A policy hears of all news from here, and may send it sooner
 * (`gossip-strategy.ts`). It may also leave out a round, and keep news that it is about to send out of other packets.
 *
 * Deviation: the reference also counts packets to dead members. In a small cluster it sends the news of a
 * death only twice, and both packets may go to dead members. Here such packets are not counted.
 *
 * Source: behaviour specification §7; SWIM §4.1. Read next: `gossip-queue.ts`.
 */
import type { CoreContext } from "../core-context.ts";
import { measureGossip } from "../core/metrics.ts";
import type { MemberRecord } from "../members/member-record.ts";
import { sizeOf, type Announcement, type TakeOptions, type GossipQueue } from "./gossip-queue.ts";
import { supportsChecksums, userMessage, type PacketSender } from "./packet-sender.ts";
import type { EagerPeers } from "./eager-peers.ts";
import type { Endpoint } from "../endpoint.ts";
import { chooseRows } from "../core/random-choice.ts";
import type { ReceivedPacket, GossipStrategy } from "./gossip-strategy.ts";
import type { Timer } from "../core/timer-table.ts";

/** The parts of the core that gossip uses. */
export interface GossipParts {
  readonly broadcasts: GossipQueue;
  readonly sender: PacketSender;
  readonly eagerPeers: EagerPeers;
  readonly strategy: GossipStrategy;
}

/** The gossip of one member. */
export class Dissemination {
  readonly #context: CoreContext;
  readonly #broadcasts: GossipQueue;
  readonly #sender: PacketSender;
  readonly eagerPeers: EagerPeers;
  readonly strategy: GossipStrategy;
  #isStarted = false;
  #roundTimer: Timer | undefined;

  constructor(context: CoreContext, { broadcasts, sender, eagerPeers, strategy }: GossipParts) {
    this.#context = context;
    this.#broadcasts = broadcasts;
    this.#sender = sender;
    this.eagerPeers = eagerPeers;
    this.strategy = strategy;
  }

  /** The number of queued membership updates. */
  get depth(): number {
    return this.#broadcasts.depth;
  }

  /** Starts the gossip rounds. */
  start(nowMs: number): void {
    this.#isStarted = true;
    this.#armRounds(nowMs);
  }

  /** Queues news, in place of older news about the same member. */
  announce(announcement: Announcement, nowMs: number): void {
    this.#broadcasts.add(announcement);
    this.strategy.updateQueued(announcement, nowMs);
    this.#armRounds(nowMs);
  }

  /** The layer above has `count` pieces of news that no packet has brought; 0 if they can wait for a round. */
  requestGossip(count: number, nowMs: number): void {
    if (count > 0) this.strategy.userBroadcastsQueued(count, nowMs);
    this.#armRounds(nowMs);
  }

  /** The layer above has judged the user messages of a packet. */
  handlePacket(packet: ReceivedPacket, nowMs: number): void {
    this.strategy.packetReceived(packet, nowMs);
    if (packet.messages.some(({ verdict }) => verdict.kind === "new")) this.#armRounds(nowMs);
  }

  /**
   * Sends a ping or an answer to one, and piggybacks as much news as fits.
   *
   * Deviation: the reference compresses these packets too. That saves no packet, and the time for it would count
   * as round-trip time.
   */
  sendWithPiggyback(target: Endpoint, message: Uint8Array): void {
    if (this.#broadcasts.hasAny) this.#sendWithBroadcasts(target, [message]);
    else this.sendWithoutPiggyback(target, message);
  }

  /** As `sendFilled`, for the ack of a direct ping. @param ping.row - of its sender, if that is a member. */
  sendAck(
    target: Endpoint,
    ack: Uint8Array,
    ping: { readonly row: number | undefined; readonly sequenceNumber: number },
    nowMs: number,
  ): void {
    const { row, sequenceNumber } = ping;
    const isEager = row !== undefined && this.eagerPeers.notePing(row, sequenceNumber, nowMs);
    const { delegate } = this.#context;
    const extra =
      isEager && this.eagerPeers.isLocalEager
        ? delegate.messageForPromptMember?.(nowMs)
        : undefined;
    const parts = extra && [ack, userMessage(extra)];
    if (parts && sizeOf(parts) <= this.#broadcasts.packetBytes)
      this.#sendWithBroadcasts(target, parts);
    else this.sendWithPiggyback(target, ack);
  }

  /** Sends these encoded messages to a member, without any news. */
  sendToMember(record: MemberRecord, parts: readonly Uint8Array[]): void {
    this.#sender.sendTo(record, parts);
  }

  /** Sends one encoded message without any news. @param record - of the receiver, if it is a member. */
  sendWithoutPiggyback(target: Endpoint, message: Uint8Array, record?: MemberRecord): void {
    this.#sender.send(target, [message], record !== undefined && supportsChecksums(record));
  }

  /** Drops all waiting news, and calls its `finished` hooks. */
  stop(): void {
    this.#broadcasts.reset();
  }

  #sendWithBroadcasts(target: Endpoint, parts: readonly Uint8Array[]): void {
    const extras = this.#broadcasts.take(
      this.#broadcasts.packetBytes - sizeOf(parts),
      this.#takeOptions,
    );
    this.#sender.sendUncompressed(target, [...parts, ...extras]);
  }

  /**
   * Starts the rounds, if they are not running. They stop when there is no news, so that an idle process
   * need not wake up five times a second. The first round comes at a random moment of the interval.
   */
  #armRounds(nowMs: number): void {
    const { options, random } = this.#context;
    const intervalMs = options.gossipIntervalMs;
    if (!this.#isStarted || intervalMs === 0 || options.gossipFanout === 0) return;
    if (this.#roundTimer?.isWaiting !== true) this.#scheduleRound(nowMs + random() * intervalMs);
  }

  #scheduleRound(dueMs: number): void {
    const { measure, options, timers } = this.#context;
    this.#roundTimer = timers.set(dueMs, (nowMs) => {
      if (this.strategy.roundBegins(nowMs)) measureGossip(measure, () => this.#gossip(nowMs));
      // A hook that ran during the round may have planned the next one.
      if (!this.#broadcasts.hasAny || this.#roundTimer?.isWaiting === true) return;
      this.#scheduleRound(Math.max(dueMs + options.gossipIntervalMs, nowMs));
    });
  }

  #gossip(nowMs: number): void {
    const { delegate, options, random, table } = this.#context;
    if (this.depth === 0 && delegate.takeBroadcasts === undefined) return;
    const rows = chooseRows(random, table.size, options.gossipFanout, (row) =>
      this.#isTarget(row, nowMs),
    );
    let packetParts: Uint8Array[] | undefined;
    // Dead members come last, and get a copy of the packet that a live member got in this round.
    for (const row of rows.toSorted((a, b) => Number(table.isLive(b)) - Number(table.isLive(a)))) {
      if (packetParts === undefined || table.isLive(row)) {
        packetParts = this.#broadcasts.takePacket(this.#takeOptions);
      }
      if (packetParts.length === 0) return;
      this.sendToMember(table.record(row), packetParts);
    }
  }

  get #takeOptions(): TakeOptions {
    return { copies: 1, excludesFresh: this.strategy.takesFreshBroadcasts };
  }

  /** All others; the dead only for a while, so that a member that was declared dead by mistake can refute. */
  #isTarget(row: number, nowMs: number): boolean {
    const { options, table } = this.#context;
    if (table.isLive(row)) return table.record(row).name !== options.name;
    return table.isRecentlyDead(row, nowMs - options.gossipToTheDeadMs);
  }
}
