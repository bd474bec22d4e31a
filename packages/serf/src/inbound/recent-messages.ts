/**
 * Recognises messages that arrived a moment ago by their bytes, so that they need not be decoded again.
 *
 * Gossip brings each event and each join about eight times. A message that is not recognised here is decoded,
 * with the same result.
 *
 * Deviation: the reference writes a DEBUG line for every copy.
 */

/** How many messages are remembered at most; a power of two. A new one replaces the one in its slot. */
const SLOT_COUNT = 256;
/** Longer messages are not remembered. With the default size of packets there are none. */
const MESSAGE_BYTES_LIMIT = 1_400;
/** Events and intents have the lowest byte of their Lamport time at one of these positions. */
const TIME_START = 8;
const TIME_END = 17;

/** Handles a repetition. @returns false if the message must be decoded and handled after all. */
export type Repeat = () => boolean;

/** The last messages that one member has handled. */
export class RecentMessages {
  readonly #slots = new Map<number, { readonly bytes: Uint8Array; readonly repeat: Repeat }>();

  /** @param bytes - are kept, so they must not be a view of a packet. */
  remember(bytes: Uint8Array, repeat: Repeat): void {
    if (bytes.length > MESSAGE_BYTES_LIMIT) return;
    this.#slots.set(slotOf(bytes, 0, bytes.length), { bytes, repeat });
  }

  /** Handles a part of a packet if it repeats a remembered message. @returns whether it did. */
  handle(packet: Uint8Array, start: number, end: number): boolean {
    const known = this.#slots.get(slotOf(packet, start, end));
    if (known?.bytes.length !== end - start) return false;
    const { bytes } = known;
    for (let at = start; at < end; at += 1) if (packet[at] !== bytes[at - start]) return false;
    return known.repeat();
  }
}

/** Hashes only the time and the end, which for an intent is the end of the member's name. */
function slotOf(bytes: Uint8Array, start: number, end: number): number {
  if (end - start < TIME_END) return 0;
  let hash = (bytes[end - 1] ?? 0) + 17 * (bytes[end - 2] ?? 0);
  for (let at = start + TIME_START; at < start + TIME_END; at += 1) {
    hash = (31 * hash + (bytes[at] ?? 0)) & (SLOT_COUNT - 1);
  }
  return hash;
}
