/** Serialises outcomes so that equal outcomes give equal strings. */

/** Sorts keys and arrays, because the agent shuffles its members and DNS records. */
export function canonical(value: unknown): string {
  if (value instanceof Uint8Array) return `b${JSON.stringify(latin1(value))}`;
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value !== "object" || value === null) return String(value);
  if (Symbol.iterator in value) {
    return `[${Array.from(value as Iterable<unknown>, canonical)
      .sort()
      .join()}]`;
  }
  const fields = Object.entries(value).map(([key, field]) => `${key}:${canonical(field)}`);
  return `{${fields.sort().join()}}`;
}

/** Maps each byte to one character. */
export function latin1(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("latin1");
}
