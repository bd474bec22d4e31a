/**
 * Event filters, such as `member-join,user:deploy`. Event handlers, RPC streams and the gateway all
 * use this syntax to select events.
 *
 * Source: agent specification §6, RPC specification §6.
 */

/**
 * Opt-in event kinds, which a filter must list by name. `*` excludes them, because clients written
 * for HashiCorp Serf do not expect them.
 */
export const namedKinds: ReadonlySet<string> = new Set([
  "member-partition",
  "member-partition-healed",
  "member-suspected",
  "suspicion-refuted",
  "user-events-lost",
]);

/**
 * The names of internal queries. A filter matches such a query only by its name, never through `*`
 * or `query`. This protects handler scripts from untrusted input: a client that has only the
 * restricted services token can send some of these queries with any payload.
 */
const INTERNAL_QUERIES: ReadonlySet<string> = new Set([
  "serf.check",
  "serf.confirm",
  "serf.document",
  "serf.instance",
  "serf.version",
]);

/** All kinds of events. */
export const eventKinds: ReadonlySet<string> = new Set([
  "member-join",
  "member-leave",
  "member-failed",
  "member-update",
  "member-reap",
  ...namedKinds,
  "user",
  "query",
]);

/** One item of a filter: `*`, `member-join`, `user`, `user:deploy`, … */
export interface EventFilter {
  readonly event: string;
  /** The name of the user event or query. An empty string matches any name. */
  readonly name: string;
}

/**
 * Parses a comma-separated event filter.
 *
 * @param text - the filter. An empty string means `*`. Spaces are not trimmed.
 * @returns the items. Their event kinds are not validated: use `isValidFilter` for that.
 *
 * @example
 * parseEventFilters("member-join,user:deploy"); // => [{ event: "member-join", name: "" }, { event: "user", name: "deploy" }]
 */
export function parseEventFilters(text: string): readonly EventFilter[] {
  return (text || "*").split(",").map((item) => {
    const [, event = item, name = ""] = /^(user|query):(.*)$/s.exec(item) ?? [];
    return { event, name };
  });
}

/** Whether the filter's event is `*` or a known kind of event. */
export function isValidFilter({ event }: EventFilter): boolean {
  return event === "*" || eventKinds.has(event);
}

/** Whether the filter matches an event of this kind and name (empty for member events). */
export function matchesFilter(filter: EventFilter, kind: string, name: string): boolean {
  if (kind === "query" && filter.name === "" && INTERNAL_QUERIES.has(name)) return false;
  if (filter.event === "*") return !namedKinds.has(kind);
  return filter.event === kind && (filter.name === "" || filter.name === name);
}
