/** Bytes that are kept longer than the packet they came in. */

/** The headers of a packet with one message. To keep them costs less memory and time than a copy. */
const SPARE_BYTES = 16;

/** @returns a copy if the bytes are part of a larger buffer, which they would keep in memory. */
export function unshareBytes(bytes: Uint8Array): Uint8Array {
  return bytes.buffer.byteLength <= bytes.length + SPARE_BYTES ? bytes : bytes.slice();
}
