/** Counts what is sent over the network. */

/** Why a datagram did not reach a core. */
export type DropReason =
  /** Lost at random, or because of a partition. */
  | "lost"
  /** Longer than the MTU. */
  | "too-large"
  /** There is no member at that address and port. */
  | "no-listener"
  /** The sender's link was too busy. */
  | "link-full"
  /** The receiver did not read fast enough. */
  | "buffer-full";

/** The counts of one member, or of all members together. */
export class Traffic {
  datagramsSent = 0;
  datagramBytesSent = 0;
  datagramsReceived = 0;
  datagramBytesReceived = 0;
  /** Datagrams for this member that found its socket full. Their senders count them as `buffer-full`. */
  datagramsOverflowed = 0;
  streamsDialled = 0;
  streamsAccepted = 0;
  streamBytesSent = 0;
  streamBytesReceived = 0;
  /** How often a core was called. */
  steps = 0;
  /** How many datagrams of this member did not arrive, for each reason. */
  readonly dropped: Record<DropReason, number> = {
    lost: 0,
    "too-large": 0,
    "no-listener": 0,
    "link-full": 0,
    "buffer-full": 0,
  };

  /** Adds the counts of another object. */
  add({ dropped, ...counts }: Traffic): this {
    for (const [what, count] of Object.entries(counts)) this[what as keyof typeof counts] += count;
    for (const [why, count] of Object.entries(dropped)) this.dropped[why as DropReason] += count;
    return this;
  }
}
