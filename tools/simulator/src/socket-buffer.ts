/**
 * How Linux counts the datagrams that wait in a socket: by the memory that it has allocated for them.
 *
 * Source: measured on the loopback interface. Drivers of network cards often allocate more.
 */

/** `net.core.rmem_max` is 208 KiB on most machines, and the kernel doubles it. */
export const USUAL_SOCKET_BYTES: number = 2 * 208 * 1024;

/** Headers and the kernel's notes, in the same block as the datagram. */
const ADDED_BYTES = 379;
/** The sizes of such blocks. */
const SMALLEST_BLOCK_BYTES = 576;
const BLOCK_BYTES = [SMALLEST_BLOCK_BYTES, 1_024, 2_048, 4_096, 8_192, 16_384];
/** The `sk_buff` that describes a block. */
const DESCRIPTION_BYTES = 256;

/**
 * How much of a socket's buffer a datagram takes.
 *
 * @example
 * chargedBytes(40); // => 832
 */
export function chargedBytes(lengthBytes: number): number {
  for (const blockBytes of BLOCK_BYTES) {
    if (lengthBytes + ADDED_BYTES <= blockBytes) return blockBytes + DESCRIPTION_BYTES;
  }
  // A longer one lies in pages of its own.
  return lengthBytes + SMALLEST_BLOCK_BYTES + DESCRIPTION_BYTES;
}
