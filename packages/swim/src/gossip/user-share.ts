/**
 * News of the layer above, and the part of each packet that is reserved for it.
 *
 * Source: behaviour specification §7, §19.16.
 */
import type { CoreContext } from "../core-context.ts";
import { userMessage } from "./packet-sender.ts";
import { compoundPartOverheadBytes } from "../wire/index.ts";

/** News of the layer above has one more byte, its type. Source: broadcast queue specification §6. */
const PART_OVERHEAD_BYTES = compoundPartOverheadBytes + 1;
/** If the layer above had no news, nothing is reserved in this many packets. */
const PACKETS_WITHOUT_RESERVE = 3;
/** Reserves a share of each packet, and fills it. */
export class UserShare {
  readonly #context: CoreContext;
  #packetsWithoutReserve = 0;
  /** Whether the last packet may have been too small for all waiting news. */
  isCrowded = false;

  constructor(context: CoreContext) {
    this.#context = context;
  }

  /** How many of `freeBytes` to reserve in the next packet. */
  reservedBytes(freeBytes: number): number {
    if (this.#context.delegate.takeBroadcasts === undefined) return 0;
    if (this.#packetsWithoutReserve > 0) {
      this.#packetsWithoutReserve -= 1;
      return 0;
    }
    const share = this.#context.options.userBroadcastShare;
    return Math.max(0, Math.floor(freeBytes * share));
  }

  /**
   * Counts messages as sent that we have just forwarded unchanged.
   *
   * @param messages - encoded user messages. Some may be old.
   * @param copies - as how many transmissions this counts, if the layer above can count that.
   */
  countAsSent(messages: readonly Uint8Array[], copies: number): void {
    const { delegate } = this.#context;
    for (const { length } of messages) {
      if (delegate.hasFreshBroadcasts?.() !== true) return;
      // News that was never sent goes first. There is only room for one such message.
      const limitBytes = length - 1 + PART_OVERHEAD_BYTES;
      const taken = delegate.takeFreshBroadcasts?.(PART_OVERHEAD_BYTES, limitBytes, copies) ?? [];
      if (taken.length === 0) delegate.takeBroadcasts?.(PART_OVERHEAD_BYTES, limitBytes);
    }
  }

  /** Adds news of the layer above to the messages of a packet, at most `limitBytes`. */
  fill(parts: Uint8Array[], limitBytes: number): void {
    const { delegate } = this.#context;
    if (delegate.takeBroadcasts === undefined || limitBytes <= PART_OVERHEAD_BYTES) return;
    const payloads = delegate.takeBroadcasts(PART_OVERHEAD_BYTES, limitBytes);
    if (payloads.length === 0) this.#packetsWithoutReserve = PACKETS_WITHOUT_RESERVE;
    const remaining = this.#add(parts, payloads, limitBytes);
    this.isCrowded = payloads.some(({ length }) => length + PART_OVERHEAD_BYTES > remaining);
  }

  /** Takes news that was never sent; none if the layer above cannot tell it from other news. */
  takeFresh(limitBytes: number): Uint8Array[] {
    const parts: Uint8Array[] = [];
    const payloads = this.#context.delegate.takeFreshBroadcasts?.(
      PART_OVERHEAD_BYTES,
      limitBytes,
      1,
    );
    this.#add(parts, payloads ?? [], limitBytes);
    return parts;
  }

  /** @returns how many bytes are left. */
  #add(parts: Uint8Array[], payloads: readonly Uint8Array[], limitBytes: number): number {
    const { outbox } = this.#context;
    let remaining = limitBytes;
    for (const payload of payloads) {
      const cost = payload.length + PART_OVERHEAD_BYTES;
      if (cost > remaining) {
        const bytes = payload.length;
        outbox.report({ kind: "broadcast-too-large", bytes, limitBytes: remaining });
        continue;
      }
      remaining -= cost;
      parts.push(userMessage(payload));
    }
    return remaining;
  }
}
