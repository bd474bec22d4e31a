/** Prevents a long-lived slice from keeping its whole packet buffer in memory. */

/** An allowance for packet headers. Retaining this many extra bytes is cheaper than copying. */
const SPARE_BYTES = 16;

/** Copies the bytes if they are a view into a larger buffer, so that the buffer can be freed. */
export function unshareBytes(bytes: Uint8Array): Uint8Array {
  return bytes.buffer.byteLength <= bytes.length + SPARE_BYTES ? bytes : bytes.slice();
}
