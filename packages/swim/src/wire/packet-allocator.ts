/**
 * A bump allocator for short-lived packet buffers.
 *
 * V8 allocates typed arrays larger than 64 bytes off-heap and frees them on another thread, which
 * takes longer than filling a packet. Packets are therefore carved out of a larger slab. Slab
 * memory is never reused.
 *
 * This saved 18% of the CPU time of two agents handling a burst of 20,000 events.
 */

/**
 * The size of a slab, the buffer that consecutive packets share. It is small, because one
 * long-lived packet keeps its entire slab from being garbage-collected.
 */
const SLAB_BYTES = 16_384;
/** Packets larger than this are allocated separately. */
const MAX_SHARED_BYTES = 2_048;

let slab = new ArrayBuffer(SLAB_BYTES);
let usedBytes = 0;

/** Returns a zero-filled array, which may be a view of a shared slab. */
export function allocatePacket(length: number): Uint8Array {
  if (length > MAX_SHARED_BYTES) return new Uint8Array(length);
  if (usedBytes + length > SLAB_BYTES) {
    slab = new ArrayBuffer(SLAB_BYTES);
    usedBytes = 0;
  }
  usedBytes += length;
  return new Uint8Array(slab, usedBytes - length, length);
}
