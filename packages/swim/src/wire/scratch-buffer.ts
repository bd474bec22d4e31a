/**
 * Memory that a function needs only during its call. All calls share it, so that only their results are
 * allocated.
 */

/** Bytes, and a second view of the same memory, to copy several bytes at once. */
export interface ScratchBuffer {
  readonly bytes: Uint8Array<ArrayBuffer>;
  readonly view: DataView;
}

/** Creates new memory of this size. */
export function newScratchBuffer(size: number): ScratchBuffer {
  const bytes = new Uint8Array(size);
  return { bytes, view: new DataView(bytes.buffer) };
}

let shared = newScratchBuffer(65_536);
/** Larger memory is not kept for the next call. */
const SHARED_LIMIT_BYTES = 262_144;

/** The shared memory, or larger memory, which is kept if it is not too large. */
export function sharedScratchBuffer(size: number): ScratchBuffer {
  if (size <= shared.bytes.length) return shared;
  const larger = newScratchBuffer(size);
  if (size <= SHARED_LIMIT_BYTES) shared = larger;
  return larger;
}
