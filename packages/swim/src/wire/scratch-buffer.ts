/** A scratch buffer that synchronous calls share, so that they allocate only their results. */

/** A byte array, with a `DataView` of the same memory for copying several bytes at a time. */
export interface ScratchBuffer {
  readonly bytes: Uint8Array<ArrayBuffer>;
  readonly view: DataView;
}

export function newScratchBuffer(size: number): ScratchBuffer {
  const bytes = new Uint8Array(size);
  return { bytes, view: new DataView(bytes.buffer) };
}

let shared = newScratchBuffer(65_536);
/** Buffers larger than this are not retained for reuse. */
const SHARED_LIMIT_BYTES = 262_144;

/**
 * Returns the shared buffer, enlarged to `size` bytes if necessary. If `size` exceeds
 * `SHARED_LIMIT_BYTES`, returns a new, unshared buffer instead.
 */
export function sharedScratchBuffer(size: number): ScratchBuffer {
  if (size <= shared.bytes.length) return shared;
  const larger = newScratchBuffer(size);
  if (size <= SHARED_LIMIT_BYTES) shared = larger;
  return larger;
}
