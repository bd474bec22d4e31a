/** Size-limited maps with FIFO eviction. */

/**
 * How many calls share one iterator. A new iterator has to skip every entry that was deleted since
 * the map was last rehashed, so one iterator per eviction takes quadratic time. An iterator cannot
 * be kept for good, because it retains the map's discarded hash tables until it is advanced.
 */
const CALLS_PER_ITERATOR = 1_024;

/** For each map that was full recently, an iterator that points at its oldest entry. */
const cursors = new WeakMap<object, { readonly entries: Iterator<unknown>; callsLeft: number }>();

/**
 * Sets an entry and evicts the oldest entry if the map exceeds `limit`. Updating an existing key
 * does not change the eviction order. Add entries to the map only through this function.
 *
 * @returns the evicted entry, if any.
 */
export function setBounded<Key, Value>(
  map: Map<Key, Value>,
  key: Key,
  value: Value,
  limit: number,
): readonly [Key, Value] | undefined {
  map.set(key, value);
  let cursor = cursors.get(map);
  let evicted: [Key, Value] | undefined;
  if (map.size > limit) {
    cursor ??= { entries: map.entries(), callsLeft: CALLS_PER_ITERATOR };
    cursors.set(map, cursor);
    evicted = cursor.entries.next().value as [Key, Value];
    map.delete(evicted[0]);
  }
  if (cursor !== undefined && (cursor.callsLeft -= 1) === 0) cursors.delete(map);
  return evicted;
}
