/** Strips the repetitive domain from long host names to save space. */

/** Names up to this length are never shortened. */
const LONG_NAME = 24;
/** A host and its domain. The last label begins with a letter, unlike that of an IP address. */
const HOST_NAME = /^([\w-]+)\.(?:[\w-]+\.)*[a-z][\w-]*$/i;

/** Maps each long host name to its first label, provided that the label is unique. */
export function shortNamesOf(names: readonly string[]): ReadonlyMap<string, string> {
  const hosts = new Map(names.map((name) => [name, HOST_NAME.exec(name)?.[1] ?? name]));
  const counts = new Map<string, number>();
  for (const host of hosts.values()) counts.set(host, (counts.get(host) ?? 0) + 1);
  return new Map(
    [...hosts].filter(
      ([name, host]) => name.length > LONG_NAME && host !== name && counts.get(host) === 1,
    ),
  );
}
