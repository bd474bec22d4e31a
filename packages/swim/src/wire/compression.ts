/**
 * The compress envelope: a record with the number of the algorithm and the compressed bytes.
 *
 * Source: wire specification §7.
 */
import { WireError } from "./errors.ts";
import { compressLzw, decompressLzw, LzwExpansion } from "./lzw.ts";
import { MessageType } from "./message.ts";
import { MsgpackReader } from "./msgpack-reader.ts";
import { MsgpackWriter } from "./msgpack-writer.ts";
import { record, unsigned } from "./record-format.ts";

/** The number of LZW, the only algorithm of the reference. */
const LZW_ALGORITHM = 0;

const envelope = record<{ algorithm: number; compressed: Uint8Array }>({
  algorithm: ["Algo", unsigned(255)],
  // Read without copying.
  compressed: [
    "Buf",
    {
      write: (target, bytes) => target.writeRaw(bytes),
      read: (reader) => reader.readRaw(),
    },
  ],
});
const writer = new MsgpackWriter();

/** @returns the envelope of `bytes`, even if it is longer. */
export function compressEnvelope(bytes: Uint8Array): Uint8Array {
  writer.reset();
  writer.writeByte(MessageType.compress);
  envelope.write(writer, { algorithm: LZW_ALGORITHM, compressed: compressLzw(bytes) });
  return writer.finish();
}

/** Shorter messages have few repetitions, and the envelope needs 16 bytes. */
const LEAST_COMPRESSIBLE_BYTES = 96;

/**
 * Compresses a message if that makes it shorter. For short ones and acks it is not tried, which saves an idle
 * member a twentieth of its processor time.
 */
export function compressIfShorter(bytes: Uint8Array): Uint8Array {
  if (bytes.length < LEAST_COMPRESSIBLE_BYTES || bytes[0] === MessageType.ack) return bytes;
  const compressed = compressEnvelope(bytes);
  return compressed.length < bytes.length ? compressed : bytes;
}

/**
 * Opens an envelope; bytes after it are ignored. @throws {WireError} as the reader and `decompressLzw`;
 * `unknown-algorithm`; `empty` if the result is empty.
 */
export function openCompressEnvelope(bytes: Uint8Array, maxBytes: number): Uint8Array {
  return notEmpty(decompressLzw(compressedBytes(bytes), maxBytes));
}

/** An envelope that is decompressed in several steps, because it may have megabytes. */
export class CompressEnvelope {
  readonly #expansion: LzwExpansion;

  /** @param bytes - must not change until the envelope is open. @throws {WireError} as above. */
  constructor(bytes: Uint8Array, maxBytes: number) {
    this.#expansion = new LzwExpansion(compressedBytes(bytes), maxBytes);
  }

  /** How many bytes have been decompressed so far. */
  get expandedBytes(): number {
    return this.#expansion.writtenBytes;
  }

  /** About `moreBytes` more. @returns the result after the last step. @throws {WireError} as above. */
  advance(moreBytes: number): Uint8Array | undefined {
    return this.#expansion.advance(moreBytes) ? notEmpty(this.#expansion.takeBytes()) : undefined;
  }
}

function compressedBytes(bytes: Uint8Array): Uint8Array {
  const { algorithm, compressed } = envelope.read(new MsgpackReader(bytes, 1));
  if (algorithm !== LZW_ALGORITHM) {
    throw new WireError("unknown-algorithm", `compression algorithm ${algorithm} is unknown`);
  }
  return compressed;
}

function notEmpty(expanded: Uint8Array): Uint8Array {
  if (expanded.length === 0) throw new WireError("empty", "the compressed payload is empty");
  return expanded;
}
