/** Groups the items whose keys have the same JSON, in order of first appearance. */
export function grouped<Item>(
  items: readonly Item[],
  keyOf: (item: Item) => readonly unknown[],
): readonly [Item, ...Item[]][] {
  const groups = new Map<string, [Item, ...Item[]]>();
  for (const item of items) {
    const key = JSON.stringify(keyOf(item));
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [item]);
    else group.push(item);
  }
  return [...groups.values()];
}
