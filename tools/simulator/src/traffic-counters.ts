/** Counts what is sent over the network. */

/** Why a datagram did not reach a core. */
export type DropReason =
  /** Lost at random, or because of a partition. */
  | "lost"
  /** Longer than the MTU. */
  | "too-large"
  /** No running process was listening on that address and port. */
  | "no-listener"
  /** The sender's queue was full. */
  | "link-full"
  /** The receiver's socket buffer was full, because the receiver did not read fast enough. */
  | "buffer-full";

/** Traffic counters for one member or for the whole cluster. */
export class Traffic {
  datagramsSent = 0;
  datagramBytesSent = 0;
  datagramsReceived = 0;
  datagramBytesReceived = 0;
  /**
   * The number of inbound datagrams that were dropped because the socket buffer was full. The
   * sender counts the same datagrams in `dropped["buffer-full"]`.
   */
  datagramsOverflowed = 0;
  streamsDialled = 0;
  streamsAccepted = 0;
  streamBytesSent = 0;
  streamBytesReceived = 0;
  /** The number of calls into the core. */
  steps = 0;
  /** The number of outbound datagrams that were dropped, by reason. */
  readonly dropped: Record<DropReason, number> = {
    lost: 0,
    "too-large": 0,
    "no-listener": 0,
    "link-full": 0,
    "buffer-full": 0,
  };

  /** Adds another set of counters to this set. */
  add({ dropped, ...counts }: Traffic): this {
    for (const [what, count] of Object.entries(counts)) this[what as keyof typeof counts] += count;
    for (const [why, count] of Object.entries(dropped)) this.dropped[why as DropReason] += count;
    return this;
  }
}
