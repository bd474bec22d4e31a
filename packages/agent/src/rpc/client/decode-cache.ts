/**
 * Decodes a body that is usually the same as the last one.
 *
 * Programs that ask for the members regularly get the same bytes again and again. Comparing them
 * takes a hundredth of the time for decoding them.
 */
import type { Format } from "@x/swim/wire/internal";
import { decodeValue } from "../codec/rpc-values.ts";

/** Longer bodies are not stored, and are decoded each time. */
export const CACHED_BODY_LIMIT: number = 256 * 1024;

/** Stores one body with its decoded value. */
export class DecodeCache<T> {
  readonly #codec: Format<T>;
  #last: { readonly bytes: Uint8Array; readonly value: T } | undefined;

  constructor(codec: Format<T>) {
    this.#codec = codec;
  }

  /**
   * @param bytes - may change after the call.
   * @returns the stored value if the bytes are the same as last time.
   * @throws {WireError} if the bytes are not a valid value.
   */
  decode(bytes: Uint8Array): T {
    if (this.#last !== undefined && Buffer.compare(this.#last.bytes, bytes) === 0) {
      return this.#last.value;
    }
    const value = decodeValue(this.#codec, bytes);
    const isKept = bytes.length <= CACHED_BODY_LIMIT;
    this.#last = isKept ? { bytes: new Uint8Array(bytes), value } : undefined;
    return value;
  }
}
