/**
 * Adds the delegate's broadcasts to packets, and reserves space so that they are not starved.
 *
 * Source: behaviour specification §7, §19.16.
 */
import type { CoreContext } from "../core-context.ts";
import { userMessage } from "./packet-sender.ts";
import { compoundPartOverheadBytes } from "../wire/compound.ts";

/**
 * The overhead per user message: compound framing plus a type byte. Source: broadcast queue
 * specification §6.
 */
const PART_OVERHEAD_BYTES = compoundPartOverheadBytes + 1;
/**
 * Part of each packet is normally reserved for the delegate's broadcasts. If the delegate has none,
 * the reservation is suspended for this many packets, so that membership updates can use the space.
 */
const PACKETS_WITHOUT_RESERVE = 3;
export class UserBroadcasts {
  readonly #context: CoreContext;
  #packetsWithoutReserve = 0;

  constructor(context: CoreContext) {
    this.#context = context;
  }

  /**
   * Returns how many of `freeBytes` to reserve for the delegate's broadcasts in the next packet.
   */
  reservedBytes(freeBytes: number): number {
    if (this.#context.delegate.takeBroadcasts === undefined) return 0;
    if (this.#packetsWithoutReserve > 0) {
      this.#packetsWithoutReserve -= 1;
      return 0;
    }
    const share = this.#context.options.userBroadcastShare;
    return Math.max(0, Math.floor(freeBytes * share));
  }

  /** Appends up to `limitBytes` of delegate broadcasts to `parts`. */
  fill(parts: Uint8Array[], limitBytes: number): void {
    const { delegate } = this.#context;
    if (delegate.takeBroadcasts === undefined || limitBytes <= PART_OVERHEAD_BYTES) return;
    const payloads = delegate.takeBroadcasts(PART_OVERHEAD_BYTES, limitBytes);
    if (payloads.length === 0) this.#packetsWithoutReserve = PACKETS_WITHOUT_RESERVE;
    this.#add(parts, payloads, limitBytes);
  }

  /** Takes the broadcasts that have never been sent, if the delegate has `takeFreshBroadcasts`. */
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
