/**
 * Resource limits for decoding network input.
 *
 * The defaults accept everything that a normally configured memberlist peer sends.
 *
 * Source: wire specification §4.3, §7, §11, §13.
 */
export interface WireLimits {
  /**
   * The maximum decompressed size of a stream message in bytes. The default matches memberlist's 40
   * MiB.
   */
  readonly decompressedBytes: number;
  /**
   * The maximum total decompressed size of a datagram's envelopes in bytes. HashiCorp memberlist
   * allows 40 MiB per envelope.
   */
  readonly datagramExpandedBytes: number;
  /**
   * The maximum nesting depth of compound and compress envelopes in a datagram. HashiCorp
   * memberlist has no limit.
   */
  readonly nestingDepth: number;
  /**
   * The maximum number of messages and envelopes read from a datagram, across all nesting levels.
   * HashiCorp memberlist has no limit.
   */
  readonly partsPerDatagram: number;
  /**
   * The maximum size in bytes of an encrypted stream frame, or of a compressed stream message
   * before decompression.
   */
  readonly frameBytes: number;
  /**
   * The maximum size in bytes of a stream record, such as a header or a member. Compress envelopes
   * are exempt. HashiCorp memberlist has no limit.
   */
  readonly recordBytes: number;
  /**
   * The maximum size in bytes of a push/pull message without its envelopes. HashiCorp memberlist
   * has no limit for uncompressed messages.
   */
  readonly pushPullBytes: number;
  /** The maximum number of members in a push/pull message. */
  readonly pushPullNodes: number;
  /** The maximum size in bytes of the delegate's state in a push/pull message. */
  readonly userStateBytes: number;
  /** The maximum size in bytes of a user message on a stream. */
  readonly userMessageBytes: number;
  /** The maximum size in bytes of an error message, sent or received. */
  readonly errorTextBytes: number;
  /** The maximum size in bytes of a member's metadata. A message that exceeds it is dropped. */
  readonly metaBytes: number;
  /**
   * The maximum size in bytes of a member name. A ping carries two names and must fit in a
   * datagram. HashiCorp memberlist has no limit.
   */
  readonly nameBytes: number;
}

const MEBIBYTE = 1_048_576;

/** The default limits. */
export const defaultWireLimits: WireLimits = {
  decompressedBytes: 40 * MEBIBYTE,
  datagramExpandedBytes: MEBIBYTE,
  nestingDepth: 4,
  partsPerDatagram: 4096,
  frameBytes: 20 * MEBIBYTE,
  recordBytes: 65_536,
  pushPullBytes: 64 * MEBIBYTE,
  pushPullNodes: 1_048_576,
  userStateBytes: 20 * MEBIBYTE,
  userMessageBytes: 20 * MEBIBYTE,
  errorTextBytes: 1024,
  metaBytes: 512,
  nameBytes: 512,
};
