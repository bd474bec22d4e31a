/** Compares plain data. HashiCorp's agent sends the tags of a member in another order each time. */
export function isEqual(left: unknown, right: unknown): boolean {
  if (left === right) return true;
  if (typeof left !== "object" || typeof right !== "object" || !left || !right) return false;
  const entries = Object.entries(left);
  return (
    entries.length === Object.keys(right).length &&
    entries.every(([key, value]) => isEqual(value, Reflect.get(right, key)))
  );
}
