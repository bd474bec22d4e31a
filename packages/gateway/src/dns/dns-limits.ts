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
   * How many more UDP queries per second a remote network may send once it has used up
   * `farAnswers`. They get an empty, truncated response, which makes the client retry over TCP. Any
   * further queries are dropped.
   */
  farReferrals: 50,
  /**
   * The maximum number of UDP responses per second to all remote networks together. This includes
   * the truncated responses that redirect a client to TCP.
   */
  farTotal: 5_000,
  /**
   * The maximum number of instance host names resolved per query. If a service has more, a random
   * subset is resolved.
   */
  triedHosts: 8,
  /** How long the lookup of a host name may take, in milliseconds. */
  lookupMs: 1_000,
  /**
   * The maximum number of host name lookups that are in flight or cached. A single member cannot
   * exhaust this limit, because it can register at most 256 instances.
   */
  lookups: 512,
  /** The maximum number of queries that can wait for a host name lookup, or for the agent to rejoin. */
  waitingQuestions: 4_096,
  /** The maximum number of addresses per IP family used from one lookup. */
  hostAddresses: 64,
} as const;
