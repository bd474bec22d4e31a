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
import { UserBroadcasts } from "./user-broadcasts.ts";
import { compoundPartOverheadBytes } from "../wire/compound.ts";
import { packetOverheadBytes } from "../wire/index.ts";

/** Label, encryption and checksum in their largest forms. Source: wire specification §12. */
const LARGEST_ENVELOPE_BYTES = 45 + 5 + 2 + compoundPartOverheadBytes;
/** Limit of waiting claims about ourselves. There are hardly more than two: a refutation and a leave. */
const SELF_CLAIM_LIMIT = 8;

/**
 * - `join`: a member is new.
 * - `update`: an alive member has new metadata.
 * - `suspicion`: a member is suspected, or refutes that.
 * - `failure`: a member is declared dead.
 * - `return`: it refutes that.
 * - `change`: anything else, such as a leave.
 */
export type UpdateTopic = "join" | "update" | "suspicion" | "failure" | "return" | "change";

/** News about one member. */
export interface Announcement {
  /** The row of the member that the news is about. */
  readonly row: number;
  /** Encoded message: type byte and body. */
  readonly payload: Uint8Array;
  /** Whether it is a claim about ourselves. Such claims go first. */
  readonly isOwn: boolean;
  readonly topic: UpdateTopic;
  /** Who has sent it to us. */
  readonly source?: Endpoint | undefined;
  /** Called when the news was sent often enough, or replaced by newer news. */
  readonly finished?: (() => void) | undefined;
}

/** Which news goes into a packet. */
export interface TakeOptions {
  /** How many members get the packet. News about members counts as sent this often. */
  readonly copies: number;
  /** Whether to leave out news that was never sent. Claims about ourselves always go. */
  readonly excludesFresh: boolean;
}

/** The waiting news of one member. */
export class GossipQueue {
  readonly #context: CoreContext;
  /** Claims about ourselves. */
  readonly aboutSelf: TransmitLimitedQueue;
  /** News about others. */
  readonly aboutOthers: TransmitLimitedQueue;
  /** News of the layer above. */
  readonly userBroadcasts: UserBroadcasts;

  constructor(context: CoreContext) {
    const { options, settings, table } = context;
    this.#context = context;
    const labelBytes = settings.label.length === 0 ? 0 : settings.label.length + 2;
    const shared = {
      retransmitMultiplier: options.retransmitMultiplier,
      memberCount: () => table.size,
      maxPayloadBytes: options.datagramBytes - LARGEST_ENVELOPE_BYTES - labelBytes,
    };
    this.aboutSelf = new TransmitLimitedQueue({ ...shared, limit: SELF_CLAIM_LIMIT });
    this.aboutOthers = new TransmitLimitedQueue({ ...shared, limit: options.broadcastQueueLimit });
    this.userBroadcasts = new UserBroadcasts(context);
  }

  /** How many pieces of news about members wait. */
  get depth(): number {
    return this.aboutSelf.size + this.aboutOthers.size;
  }

  /** Whether anything waits. If the layer above cannot say whether it has news, we assume that it has. */
  get hasAny(): boolean {
    const { delegate } = this.#context;
    return this.depth > 0 || (delegate.hasBroadcasts?.() ?? delegate.takeBroadcasts !== undefined);
  }

  /** Whether any news waits that was never sent. */
  get hasFresh(): boolean {
    if (this.aboutSelf.freshSize > 0 || this.aboutOthers.freshSize > 0) return true;
    return this.#context.delegate.hasFreshBroadcasts?.() ?? false;
  }

  /** Queues news, in place of older news about the same member. */
  add({ row, payload, isOwn, finished }: Announcement): void {
    const { options, outbox, table } = this.#context;
    const { name: key } = table.record(row);
    const [queue, other] = isOwn
      ? [this.aboutSelf, this.aboutOthers]
      : [this.aboutOthers, this.aboutSelf];
    other.remove(key);
    if (!isOwn && queue.size >= options.broadcastQueueLimit && !queue.has(key)) {
      outbox.report({ kind: "broadcast-queue-full", droppedCount: 1 });
    }
    queue.enqueue(finished === undefined ? { payload, key } : { payload, key, finished });
  }

  /** Takes news for one packet, which `copies` members get; empty if there is none. */
  takePacket(takeOptions: TakeOptions): Uint8Array[] {
    return this.take(this.packetBytes, takeOptions);
  }

  /** The room for messages in one packet. */
  get packetBytes(): number {
    const { options, settings } = this.#context;
    return options.datagramBytes - packetOverheadBytes(settings);
  }

  /** @returns encoded messages that fit into `freeBytes`, with the overhead of each. */
  take(freeBytes: number, { copies, excludesFresh }: TakeOptions): Uint8Array[] {
    const overheadBytes = compoundPartOverheadBytes;
    const leastTransmits = excludesFresh ? 1 : 0;
    const parts = this.aboutSelf.take(overheadBytes, freeBytes, 0, copies);
    let remaining = freeBytes - sizeOf(parts);
    const reserve = this.userBroadcasts.reservedBytes(freeBytes);
    if (this.aboutOthers.size > 0) {
      let updates = this.aboutOthers.take(
        overheadBytes,
        remaining - reserve,
        leastTransmits,
        copies,
      );
      // If nothing fits beside the reserved share, use that too. A large message would never be sent.
      if (updates.length === 0)
        updates = this.aboutOthers.take(overheadBytes, remaining, leastTransmits, copies);
      parts.push(...updates);
      remaining -= sizeOf(updates);
    }
    // The layer above cannot give us only its older news.
    const skipsUserBroadcasts =
      excludesFresh && this.#context.delegate.hasFreshBroadcasts?.() === true;
    if (!skipsUserBroadcasts) this.userBroadcasts.fill(parts, remaining);
    return parts;
  }

  /** Drops everything that waits. */
  reset(): void {
    this.aboutSelf.reset();
    this.aboutOthers.reset();
  }
}

/** How many bytes encoded messages take in a packet, with the overhead of each. */
export function sizeOf(parts: readonly Uint8Array[]): number {
  let bytes = 0;
  for (const part of parts) bytes += part.length + compoundPartOverheadBytes;
  return bytes;
}
