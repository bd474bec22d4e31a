/** Size-limited maps with FIFO eviction. */

/**
 * How many calls share one iterator. A new iterator has to skip every entry that was deleted since
 * the map was last rehashed, so one iterator per eviction takes quadratic time. An iterator cannot
 * be kept for good, because it retains the map's discarded hash tables until it is advanced.
 */
const CALLS_PER_ITERATOR = 1_024;

/** For each map that was full recently, an iterator that points at its oldest key. */
const cursors = new WeakMap<object, { readonly keys: Iterator<unknown>; callsLeft: number }>();

/**
 * Sets an entry and evicts the oldest entry if the map exceeds `limit`. Updating an existing key
 * does not change the eviction order. Add entries to the map only through this function.
 */
export function setBounded<Key, Value>(
  map: Map<Key, Value>,
  key: Key,
  value: Value,
  limit: number,
): void {
  map.set(key, value);
  let cursor = cursors.get(map);
  if (map.size > limit) {
    cursor ??= { keys: map.keys(), callsLeft: CALLS_PER_ITERATOR };
    cursors.set(map, cursor);
    map.delete(cursor.keys.next().value as Key);
  }
  if (cursor !== undefined && (cursor.callsLeft -= 1) === 0) cursors.delete(map);
}
