/** Prevents a long-lived slice from keeping its whole packet buffer in memory. */

/**
 * A view is not copied if its buffer is at most this many bytes larger, which allows for packet
 * headers. Retaining so few extra bytes is cheaper than copying.
 */
const SPARE_BYTES = 16;

/** Copies the bytes if they are a view into a larger buffer, so that the buffer can be freed. */
export function unshareBytes(bytes: Uint8Array, spareBytes: number = SPARE_BYTES): Uint8Array {
  if (bytes.buffer.byteLength <= bytes.length + spareBytes) return bytes;
  // The `slice` method of a `Buffer` does not copy.
  return Uint8Array.prototype.slice.call(bytes);
}
