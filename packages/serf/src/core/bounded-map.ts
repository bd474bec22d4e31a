/** Size-limited maps with FIFO eviction. */

/**
 * Sets an entry and evicts the oldest entry if the map exceeds `limit`. Updating an existing key
 * does not change the eviction order.
 */
export function setBounded<Key, Value>(
  map: Map<Key, Value>,
  key: Key,
  value: Value,
  limit: number,
): void {
  map.set(key, value);
  if (map.size <= limit) return;
  for (const oldest of map.keys()) {
    map.delete(oldest);
    return;
  }
}
