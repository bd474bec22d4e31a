/**
 * The news that waits to be sent, and which of it goes into the next packet.
 *
 * `@x/gossip-broadcast` decides how often a piece of news is sent. Claims of a member about itself (a
 * refutation, a leave) go before all other news. The layer above has a reserved share of each packet.
 *
 * Deviation: the reference first fills packets with news about members, and gives the layer above only the
 * rest. If many members restart, no user events get through. It also puts a leave behind all other news, so
 * that leaving a busy cluster times out.
 *
 * Source: behaviour specification §7, §19.6, §19.16.
 */
import { TransmitLimitedQueue } from "@x/gossip-broadcast";
import type { CoreContext } from "../core-context.ts";
import type { Endpoint } from "../endpoint.ts";
import { UserShare } from "./user-share.ts";
import { compoundPartOverheadBytes } from "../wire/compound.ts";
import { packetOverheadBytes } from "../wire/index.ts";

/** Label, encryption and checksum in their largest forms. Source: wire specification §12. */
const LARGEST_ENVELOPE_BYTES = 45 + 5 + 2 + compoundPartOverheadBytes;
/** Limit of waiting claims about ourselves. There are hardly more than two: a refutation and a leave. */
const OWN_CLAIM_LIMIT = 8;

/**
 * - `join`: a member is new.
 * - `update`: an alive member has new metadata.
 * - `suspicion`: a member is suspected, or refutes that.
 * - `failure`: a member is declared dead.
 * - `return`: it refutes that.
 * - `change`: anything else, such as a leave.
 */
export type Topic = "join" | "update" | "suspicion" | "failure" | "return" | "change";

/** News about one member. */
export interface Announcement {
  /** The row of the member that the news is about. */
  readonly row: number;
  /** Encoded message: type byte and body. */
  readonly payload: Uint8Array;
  /** Whether it is a claim about ourselves. Such claims go first. */
  readonly isOwn: boolean;
  readonly topic: Topic;
  /** Who has sent it to us. */
  readonly source?: Endpoint | undefined;
  /** Called when the news was sent often enough, or replaced by newer news. */
  readonly finished?: (() => void) | undefined;
}

/** Which news goes into a packet. */
export interface NewsChoice {
  /** How many members get the packet. News about members counts as sent this often. */
  readonly copies: number;
  /** Whether to leave out news that was never sent. Claims about ourselves always go. */
  readonly leavesFresh: boolean;
}

/** The waiting news of one member. */
export class NewsQueue {
  readonly #context: CoreContext;
  /** Claims about ourselves. */
  readonly own: TransmitLimitedQueue;
  /** News about others. */
  readonly others: TransmitLimitedQueue;
  /** News of the layer above. */
  readonly userShare: UserShare;

  constructor(context: CoreContext) {
    const { options, settings, table } = context;
    this.#context = context;
    const labelBytes = settings.label.length === 0 ? 0 : settings.label.length + 2;
    const shared = {
      retransmitMultiplier: options.retransmitMultiplier,
      memberCount: () => table.size,
      maxPayloadBytes: options.datagramBytes - LARGEST_ENVELOPE_BYTES - labelBytes,
    };
    this.own = new TransmitLimitedQueue({ ...shared, limit: OWN_CLAIM_LIMIT });
    this.others = new TransmitLimitedQueue({ ...shared, limit: options.broadcastQueueLimit });
    this.userShare = new UserShare(context);
  }

  /** How many pieces of news about members wait. */
  get depth(): number {
    return this.own.size + this.others.size;
  }

  /** Whether anything waits. If the layer above cannot say whether it has news, we assume that it has. */
  get hasAny(): boolean {
    const { delegate } = this.#context;
    return this.depth > 0 || (delegate.hasBroadcasts?.() ?? delegate.takeBroadcasts !== undefined);
  }

  /** Whether any news waits that was never sent. */
  get hasFresh(): boolean {
    if (this.own.freshSize > 0 || this.others.freshSize > 0) return true;
    return this.#context.delegate.hasFreshBroadcasts?.() ?? false;
  }

  /** Queues news, in place of older news about the same member. */
  add({ row, payload, isOwn, finished }: Announcement): void {
    const { options, outbox, table } = this.#context;
    const { name: key } = table.record(row);
    const [queue, other] = isOwn ? [this.own, this.others] : [this.others, this.own];
    other.remove(key);
    if (!isOwn && queue.size >= options.broadcastQueueLimit && !queue.has(key)) {
      outbox.report({ kind: "broadcast-queue-full", droppedCount: 1 });
    }
    queue.enqueue(finished === undefined ? { payload, key } : { payload, key, finished });
  }

  /** Takes news for one packet, which `copies` members get; empty if there is none. */
  takePacket(choice: NewsChoice): Uint8Array[] {
    return this.take(this.packetBytes, choice);
  }

  /** The room for messages in one packet. */
  get packetBytes(): number {
    const { options, settings } = this.#context;
    return options.datagramBytes - packetOverheadBytes(settings);
  }

  /** @returns encoded messages that fit into `freeBytes`, with the overhead of each. */
  take(freeBytes: number, { copies, leavesFresh }: NewsChoice): Uint8Array[] {
    const overheadBytes = compoundPartOverheadBytes;
    const leastTransmits = leavesFresh ? 1 : 0;
    const parts = this.own.take(overheadBytes, freeBytes, 0, copies);
    let remaining = freeBytes - sizeOf(parts);
    const reserve = this.userShare.reservedBytes(freeBytes);
    if (this.others.size > 0) {
      let news = this.others.take(overheadBytes, remaining - reserve, leastTransmits, copies);
      // If nothing fits beside the reserved share, use that too. A large message would never be sent.
      if (news.length === 0)
        news = this.others.take(overheadBytes, remaining, leastTransmits, copies);
      parts.push(...news);
      remaining -= sizeOf(news);
    }
    // The layer above cannot give us only its older news.
    const isLeft = leavesFresh && this.#context.delegate.hasFreshBroadcasts?.() === true;
    if (!isLeft) this.userShare.fill(parts, remaining);
    return parts;
  }

  /** Drops everything that waits. */
  reset(): void {
    this.own.reset();
    this.others.reset();
  }
}

/** How many bytes encoded messages take in a packet, with the overhead of each. */
export function sizeOf(parts: readonly Uint8Array[]): number {
  let bytes = 0;
  for (const part of parts) bytes += part.length + compoundPartOverheadBytes;
  return bytes;
}
