/**
 * News of the layer above, and the part of each packet that is reserved for it.
 *
 * Source: behaviour specification §7, §19.16.
 */
import type { CoreContext } from "../core-context.ts";
import { userMessage } from "./packet-sender.ts";
import { compoundPartOverheadBytes } from "../wire/compound.ts";

/** News of the layer above has one more byte, its type. Source: broadcast queue specification §6. */
const PART_OVERHEAD_BYTES = compoundPartOverheadBytes + 1;
/** If the layer above had no news, nothing is reserved in this many packets. */
const PACKETS_WITHOUT_RESERVE = 3;
/** Reserves a share of each packet, and fills it. */
export class UserBroadcasts {
  readonly #context: CoreContext;
  #packetsWithoutReserve = 0;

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

  /** Adds news of the layer above to the messages of a packet, at most `limitBytes`. */
  fill(parts: Uint8Array[], limitBytes: number): void {
    const { delegate } = this.#context;
    if (delegate.takeBroadcasts === undefined || limitBytes <= PART_OVERHEAD_BYTES) return;
    const payloads = delegate.takeBroadcasts(PART_OVERHEAD_BYTES, limitBytes);
    if (payloads.length === 0) this.#packetsWithoutReserve = PACKETS_WITHOUT_RESERVE;
    this.#add(parts, payloads, limitBytes);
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

  #add(parts: Uint8Array[], payloads: readonly Uint8Array[], limitBytes: number): void {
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
  }
}
