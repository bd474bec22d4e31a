/** The limits of one RPC connection. Source: RPC specification §10 and §15. */
export const defaultConnectionLimits = {
  /** The timeout in milliseconds for the handshake, and for `auth` if it is required. */
  openTimeoutMs: 30_000,
  /** The timeout in milliseconds for receiving the rest of a partial message. */
  messageTimeoutMs: 30_000,
  /** The maximum number of concurrent commands. Additional commands wait in the socket. */
  inFlightLimit: 64,
  /**
   * The number of unsent response bytes at which the server applies backpressure, leaving further
   * commands in the socket.
   */
  unsentBytesLimit: 262_144,
  /** The maximum number of event streams. HashiCorp Serf has no limit. */
  streamLimit: 256,
  /** The maximum number of concurrent queries. */
  queryLimit: 256,
  /** The maximum number of records buffered for each stream, monitor and query. */
  recordLimit: 512,
  /**
   * The maximum number of received queries awaiting a response. At the limit, the oldest query is
   * evicted.
   */
  pendingQueryLimit: 4096,
} as const;

export type ConnectionLimits = { readonly [Limit in keyof typeof defaultConnectionLimits]: number };
