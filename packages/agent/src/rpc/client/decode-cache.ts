/**
 * Memoises the most recently decoded response body.
 *
 * Clients that poll the member list usually receive identical bytes, and comparing the bytes is
 * about 100 times faster than decoding them.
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
