/**
 * Prevents a long-lived view from keeping a much larger buffer in memory: a whole packet, or one of
 * the 64 KiB pool blocks from which `Buffer.from` and `Buffer.concat` allocate.
 */

/**
 * A view is not copied if its buffer is at most this many bytes larger, which allows for packet
 * headers. Retaining so few extra bytes is cheaper than copying.
 */
const SPARE_BYTES = 16;

/** Copies the bytes if they are a view into a larger buffer, so that the buffer can be freed. */
export function unshareBytes<Bytes extends Uint8Array>(
  bytes: Bytes,
  spareBytes: number = SPARE_BYTES,
): Bytes {
  if (bytes.buffer.byteLength <= bytes.length + spareBytes) return bytes;
  // The `slice` method of a `Buffer` does not copy.
  return Uint8Array.prototype.slice.call(bytes) as Bytes;
}
