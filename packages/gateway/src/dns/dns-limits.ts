/** The limits for the clients of one DNS server. */
export const dnsLimits = {
  /** The maximum number of concurrent TCP connections. Excess connections are closed. */
  connections: 256,
  /** How long a TCP connection may go without a complete query, in milliseconds. */
  idleMs: 10_000,
  /** The maximum number of bytes buffered for a slow TCP client. */
  unreadBytes: 262_144,
  /** The maximum size of a TCP query, in bytes. A DNS name needs at most 255 bytes. */
  questionBytes: 4_096,
  /** The maximum UDP response size for local networks, in bytes. This is HAProxy's limit. */
  nearAnswerBytes: 8_192,
  /** The maximum UDP response size for remote networks, in bytes. It fits the IPv6 minimum MTU. */
  farAnswerBytes: 1_232,
  /** UDP responses per second for each remote network (/24 or /56). */
  farAnswers: 100,
  /**
   * The number of queries per second that are redirected to TCP once a remote network has exceeded
   * `farAnswers`. Further queries are dropped.
   */
  farReferrals: 50,
  /** Responses and TCP redirects per second across all remote networks. */
  farTotal: 5_000,
  /**
   * The maximum number of instance host names resolved per query. If a service has more, a random
   * subset is resolved.
   */
  triedHosts: 8,
  /** How long the lookup of a host name may take, in milliseconds. */
  lookupMs: 1_000,
  /**
   * The maximum number of in-flight or cached lookups. One member cannot use them all, because it
   * has at most 256 host names.
   */
  lookups: 512,
  /** The maximum number of queries that can wait for a lookup. */
  waitingQuestions: 4_096,
  /** The maximum number of addresses per IP family used from one lookup. */
  hostAddresses: 64,
} as const;
