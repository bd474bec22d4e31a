/** The limits of one RPC connection. Source: RPC specification §10 and §14. */
export const defaultConnectionLimits = {
  /** The timeout in milliseconds for the handshake, and for `auth` if it is required. */
  openTimeoutMs: 30_000,
  /** The timeout in milliseconds for receiving the rest of a partial message. */
  messageTimeoutMs: 30_000,
  /**
   * The maximum number of commands that run at the same time. At the limit, the server stops
   * reading from the socket.
   */
  inFlightLimit: 64,
  /**
   * The high-water mark for unsent responses, in bytes. At this size, the server stops reading
   * commands from the socket.
   */
  unsentBytesLimit: 262_144,
  /** The maximum number of event streams. HashiCorp Serf has no limit. */
  streamLimit: 256,
  /** The maximum number of concurrent queries. */
  queryLimit: 256,
  /** The maximum number of records buffered for each stream, monitor and query. */
  recordLimit: 512,
  /**
   * The maximum number of cluster queries that are remembered so that the client can respond to
   * them. At the limit, expired queries are evicted, or else the oldest query.
   */
  pendingQueryLimit: 4096,
} as const;

/** @inline */
export type ConnectionLimits = { readonly [Limit in keyof typeof defaultConnectionLimits]: number };
