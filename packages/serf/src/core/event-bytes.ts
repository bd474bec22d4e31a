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
  readonly payload?: Uint8Array | undefined;
}): number {
  return OVERHEAD_BYTES + (event.name?.length ?? 0) + (event.payload?.length ?? 0);
}
