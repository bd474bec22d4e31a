/** Shortens member names that are long host names by removing the domain, to save screen space. */

/** Names up to this length are never shortened. */
const LONG_NAME = 24;
/**
 * Matches a host name with a domain, and captures the first label. The last label must begin with a
 * letter, so that IP addresses do not match.
 */
const HOST_NAME = /^([\w-]+)\.(?:[\w-]+\.)*[a-z][\w-]*$/i;

/**
 * Maps each long host name to its first DNS label, such as `web-1`. A name is left out if another
 * member would get the same short name.
 */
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
