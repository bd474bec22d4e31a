/**
 * Resource limits for decoding network input.
 *
 * The defaults accept everything that a normally configured memberlist peer sends.
 *
 * Source: wire specification §4.3, §7, §11, §13.
 */
export interface WireLimits {
  /**
   * The maximum decompressed size of a stream message in bytes. Default 40 MiB, as in memberlist.
   */
  readonly decompressedBytes: number;
  /**
   * The maximum total size in bytes that the compressed parts of one datagram may expand to.
   * Default 1 MiB. memberlist allows 40 MiB for each compressed part.
   */
  readonly datagramExpandedBytes: number;
  /**
   * How deeply compound and compressed messages may be nested in a datagram. Default 4. memberlist
   * has no limit.
   */
  readonly nestingDepth: number;
  /**
   * The maximum number of messages read from one datagram, including nested messages. A compound or
   * compressed message counts as one, in addition to the messages inside it. Default 4,096.
   * memberlist has no limit.
   */
  readonly partsPerDatagram: number;
  /**
   * The maximum size in bytes of an encrypted stream frame, or of a compressed stream message
   * before decompression. Default 20 MiB.
   */
  readonly frameBytes: number;
  /**
   * The maximum size in bytes of one msgpack record on a stream, such as a push/pull header or one
   * member's record. A compressed message is also a record, but `frameBytes` limits its size
   * instead. Default 64 KiB. memberlist has no limit.
   */
  readonly recordBytes: number;
  /**
   * The maximum size in bytes of a push/pull message after decryption and decompression. Default 64
   * MiB. memberlist has no limit for uncompressed messages.
   */
  readonly pushPullBytes: number;
  /** The maximum number of members in a push/pull message. Default 1,048,576. */
  readonly pushPullNodes: number;
  /** The maximum size in bytes of the delegate's state in a push/pull message. Default 20 MiB. */
  readonly userStateBytes: number;
  /** The maximum size in bytes of a user message on a stream. Default 20 MiB. */
  readonly userMessageBytes: number;
  /**
   * The size in bytes to which the text of an error response is truncated, whether sent or
   * received. Default 1,024.
   */
  readonly errorTextBytes: number;
  /**
   * The maximum size in bytes of a member's metadata. An alive message or push/pull member record
   * that exceeds it is dropped. Default 512.
   */
  readonly metaBytes: number;
  /**
   * The maximum size in bytes of a member name. Names are limited because a ping carries two of
   * them and must fit in a datagram. Default 512. memberlist has no limit.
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
