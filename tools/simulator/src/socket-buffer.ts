/**
 * Models Linux receive buffer accounting, which charges each datagram for its allocated memory
 * rather than its payload size.
 *
 * Source: measured on the loopback interface. Network card drivers often allocate more memory per
 * datagram.
 */

/**
 * The default size of a member's UDP receive buffer. On most Linux machines, `net.core.rmem_max`
 * caps the requested size at 208 KiB, and the kernel then doubles that value.
 */
export const DEFAULT_SOCKET_BYTES: number = 2 * 208 * 1024;

/** The headers and kernel metadata that are allocated together with the payload. */
const OVERHEAD_BYTES = 379;
/** The kernel rounds each allocation up to one of these block sizes. */
const SMALLEST_BLOCK_BYTES = 576;
const BLOCK_BYTES = [SMALLEST_BLOCK_BYTES, 1_024, 2_048, 4_096, 8_192, 16_384];
/**
 * The size of `sk_buff`, the kernel structure that is allocated for each datagram in addition to
 * its data block.
 */
const SK_BUFF_BYTES = 256;

/**
 * Returns the receive buffer space that a datagram occupies.
 *
 * @example
 * chargedBytes(40); // => 832
 */
export function chargedBytes(lengthBytes: number): number {
  for (const blockBytes of BLOCK_BYTES) {
    if (lengthBytes + OVERHEAD_BYTES <= blockBytes) return blockBytes + SK_BUFF_BYTES;
  }
  // Larger payloads are stored in separate pages, so their size is not rounded up.
  return lengthBytes + SMALLEST_BLOCK_BYTES + SK_BUFF_BYTES;
}
