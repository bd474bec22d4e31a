/** Estimates the memory use of events, for queues that have a byte limit. */

/** The approximate memory overhead of an event, excluding its name and payload. */
const OVERHEAD_BYTES = 192;

/**
 * Estimates the memory used by a queued event, in bytes. A member event counts only as the fixed
 * overhead, because its member objects are shared with the member table.
 *
 * @example
 * eventBytes({ name: "deploy", payload: new Uint8Array(100) }); // => 298
 */
export function eventBytes(event: {
  readonly kind?: string;
  readonly name?: string;
  readonly sourceNode?: string;
  readonly payload?: Uint8Array | undefined;
}): number {
  const nameBytes = (event.name?.length ?? 0) + (event.sourceNode?.length ?? 0);
  return OVERHEAD_BYTES + nameBytes + (event.payload?.length ?? 0);
}
