/** The limits for the clients of one DNS server. */
export const dnsLimits = {
  /** TCP connections at the same time. Further ones are closed at once. */
  connections: 256,
  /** How long a TCP connection may go without a complete question, in milliseconds. */
  idleMs: 10_000,
  /** How many bytes may wait for a client that does not read them. */
  unreadBytes: 262_144,
  /** The longest question over TCP, in bytes. A name has at most 255. */
  questionBytes: 4_096,
  /** The longest answer over UDP for this machine and its networks: the most that HAProxy accepts. */
  nearAnswerBytes: 8_192,
  /** The longest answer over UDP for all others. It fits into one packet on any IPv6 path. */
  farAnswerBytes: 1_232,
  /** Answers over UDP in one second for each other network (/24 or /56). */
  farAnswers: 100,
  /** How many further questions of such a network are told to use TCP. The rest get nothing. */
  farReferrals: 50,
  /** Answers and referrals in one second for all other networks together. */
  farTotal: 5_000,
  /** How many host names of a service's instances one question looks up. They are chosen at random. */
  triedHosts: 8,
  /** How long the lookup of a host name may take, in milliseconds. */
  lookupMs: 1_000,
  /** Host names that are being looked up, or were in the last second. One member has at most 256. */
  lookups: 512,
  /** Questions that wait for a lookup. */
  waitingQuestions: 4_096,
  /** Addresses of each family that are taken from a lookup. */
  hostAddresses: 64,
} as const;
