/** How much memory an event needs, for queues that are limited in bytes. */

/** The objects of an event besides its name and payload, roughly. */
const OVERHEAD_BYTES = 192;

/**
 * The approximate memory of an event while it waits in a queue. An event about members has only the overhead,
 * because the member table has the members anyway.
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
