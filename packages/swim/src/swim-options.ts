/**
 * All settings of the protocol.
 *
 * `resolveSwimOptions` fills in the defaults of a profile, checks all values and freezes the result. The core
 * does not check them again.
 *
 * Source: behaviour specification §16 (defaults), §14 (limits).
 */
import type { Payload } from "./core/arguments.ts";
import type { Keyring } from "./keyring.ts";
import type { Endpoint } from "./endpoint.ts";
import type { WireLimits } from "./wire/index.ts";

/** How far apart the members are: one data centre, the internet, or one machine. */
export type SwimProfile = "lan" | "wan" | "local";

/** All settings of one member. Times are in milliseconds and may have fractions. */
export interface SwimOptions {
  /** Unique in the cluster; at most `nameBytesLimit` bytes of UTF-8. */
  readonly name: string;
  /** Where others reach this member. Port 1 to 65535. */
  readonly advertiseEndpoint: Endpoint;
  /**
   * Begin by announcing an IPv4 address in 16 bytes, as the reference does when it has chosen the address
   * itself. If the cluster knows this member in the other form, that one is used.
   */
  readonly mappedAddress?: boolean;
  /** The port of the sockets. Port 0 in a message also means this port. Default: the advertised port. */
  readonly bindPort: number;
  /**
   * Put the advertised endpoint into pings, for the answers. Without it, receivers answer to the sender of
   * the datagram, as before 0.2.0 of the reference, which saves 30 bytes per ping.
   */
  readonly nameSource: boolean;
  /** Metadata that all other members receive: at most 512 bytes of any content. */
  readonly meta: Uint8Array;

  /** 1 to 5; default 2. Version 1 ignores ports in messages, and pads when encrypting. */
  readonly protocolVersion: number;
  /** Protocol versions of the layer above, each 0 to 255: the lowest, the highest, and the one it uses. */
  readonly delegateProtocolMin: number;
  readonly delegateProtocolMax: number;
  readonly delegateProtocolVersion: number;

  /** The timing profile that supplies the defaults of the other options. Default `lan`. */
  readonly profile?: SwimProfile;
  /** Time between two probes; 0 = never probe. Shorter finds failures sooner and costs more packets. */
  readonly probeIntervalMs: number;
  /** Wait for a direct ack before relays are asked. A good value: the 99th percentile of round trips. */
  readonly probeTimeoutMs: number;
  /** How many relays are asked to ping a silent member, 0 to 255. More relays help if packets are lost. */
  readonly indirectPingCount: number;
  /**
   * How often a direct ping without an answer is repeated within `probeTimeoutMs`, 0 to 8. Default 2; in
   * options that were not resolved, 0.
   */
  readonly repeatedPingCount?: number;
  /**
   * Ignore acks from addresses that were not asked. If it is off, such acks are accepted and reported,
   * because members with several addresses, or behind address translation, may answer from another one.
   */
  readonly strictAnswerSource: boolean;
  /** Do not ping by TCP if a member does not answer by UDP. */
  readonly disableStreamPings: boolean;
  /** The same for some members only. */
  readonly disableStreamPingsFor?: (name: string) => boolean;
  /** The local health score stays below this, 1 to 256. With 1 the score is always 0. */
  readonly awarenessMaxMultiplier: number;

  /** How long a suspect has to refute, 1 to 1000. Higher: fewer wrong deaths, failures are found later. */
  readonly suspicionMultiplier: number;
  /** How many times longer a suspect has if nobody confirms the suspicion, 1 to 1000. */
  readonly suspicionMaxTimeoutMultiplier: number;

  /** Time between two gossip rounds; 0 = no gossip. */
  readonly gossipIntervalMs: number;
  /** To how many members each gossip round sends, 0 to 255; 0 = no gossip. */
  readonly gossipFanout: number;
  /** How long after its death a member still gets news. After this time it is reaped. */
  readonly gossipToTheDeadMs: number;
  /** Each piece of news is sent `retransmitMultiplier · ceil(log10(n + 1))` times, 1 to 1000. */
  readonly retransmitMultiplier: number;
  /**
   * Send new news at once instead of in the next gossip round. If this is off, news waits for a round at
   * each hop, as in the reference.
   */
  readonly eagerGossip: boolean;
  /**
   * Most datagrams per second that eager gossip may send, 1 to 100,000. Above half of this rate, members of the
   * reference are left out.
   */
  readonly eagerGossipPerSecond: number;
  /**
   * Let a few members direct their next regular probe at a newly suspected member. The suspicion is then
   * confirmed or refuted faster, without extra probes.
   */
  readonly checkSuspects: boolean;
  /**
   * A refused TCP connection halves the time of a confirmed suspicion. Switch it off if a firewall rejects
   * packets for live members at times.
   */
  readonly believeRefusals: boolean;
  /** Part of each packet that is kept for the layer above while news about members waits, 0 to 0.5. */
  readonly userBroadcastShare: number;

  /** Time between two exchanges of the whole state; 0 = never. Longer in clusters above 32 members. */
  readonly pushPullIntervalMs: number;
  /** Time limit for opening a TCP connection, and for each direction of an exchange. */
  readonly streamTimeoutMs: number;
  /** Addresses contacted at the same time by `join`, 1 to 255. */
  readonly joinParallelism: number;
  /**
   * How many failed members this member keeps reconnecting to after they were reaped, 0 to 65,536. Default 256.
   * Serf has its own reconnect policy, and sets this to 0 unless one of the `lostMember` options is given.
   */
  readonly lostMemberLimit: number;
  /** Delay before the first reconnect attempt, with exponential backoff up to 64 times this. Default 30 s; 0 = never. */
  readonly lostMemberRetryMs: number;
  /** Reconnect attempts stop this long after the failure, since the address may be reused. Default 24 hours. */
  readonly lostMemberTimeoutMs?: number;

  /**
   * How long the incarnation of a reaped member is remembered, so that old claims cannot bring it back. Default
   * a day. With 0, and in options that were not resolved, any claim does, as in the reference.
   */
  readonly deathMemoryMs?: number;
  /** A dead member's name may be taken by another address after this time; 0 = never. */
  readonly deadReclaimMs: number;
  /**
   * A member that comes back under its name at a new address is accepted as soon as its old record is dead.
   * Default true. The reference refuses it until it has forgotten that record.
   */
  readonly acceptNewAddress?: boolean;
  /** Refuse to send to a member whose name is not known. */
  readonly requireNames: boolean;
  /** The networks that members may have addresses in (`10.0.0.0/8`, `fd00::/8`); empty = all. */
  readonly allowedNetworks: readonly string[];
  /** Separates clusters that share a network; at most 255 bytes of UTF-8. */
  readonly label: string;
  /** Accept packets without the label, because a proxy removes it. */
  readonly skipInboundLabelCheck: boolean;
  /** Keys for AES-GCM; without one, nothing is encrypted. */
  readonly keyring?: Keyring;
  /** Refuse unencrypted data if there is a key. Switch it off only while you introduce encryption. */
  readonly verifyIncoming: boolean;
  /** Encrypt everything that is sent if there is a key. Switch it off only while you introduce encryption. */
  readonly verifyOutgoing: boolean;
  /** Compress packets where it saves bytes. */
  readonly compress: boolean;

  /** The most bytes of a datagram, 512 to 65,507. Those above the network's MTU are fragmented. */
  readonly datagramBytes: number;
  /** The most received messages in each of the two queues, 1 to 1,048,576. */
  readonly inboundQueueLimit: number;
  /** The most members in the table, 2 to 1,048,576. Protects against a flood of invented names. */
  readonly memberLimit: number;
  /** The most waiting pieces of news about members, 16 to 1,048,576. */
  readonly broadcastQueueLimit: number;
  /** The most bytes of a member's name, 1 to 255. */
  readonly nameBytesLimit: number;
  /**
   * Ignore members whose names have control characters. Default false, because the reference accepts any
   * name. A program that prints names must escape them in any case.
   */
  readonly refuseControlCharacters: boolean;
  /** The most open accepted connections, 1 to 65,536: in total, and from one address. */
  readonly inboundStreamLimit: number;
  readonly inboundStreamPerSourceLimit: number;
  /**
   * The most memory for all accepted connections that are still open, 1 to 1,099,511,627,776 bytes. Counts
   * received and decompressed bytes. Protects against slow and hostile senders.
   */
  readonly inboundStreamBytesLimit: number;
  /** The most states that wait to be merged, 1 to 65,536. Above it no push/pull is answered. */
  readonly pushPullServeLimit: number;
  /** The most pings that this member relays for others at the same time, 1 to 65,536. */
  readonly relayLimit: number;
  /** Answers per second to addresses of no member, 0 to 100,000: what a forged message can cause. */
  readonly strangerAnswersPerSecond: number;
  /**
   * How far the incarnation of an accusation may be above the known one, 1 to 4,294,967,295. A member
   * raises its incarnation by one per refutation or metadata change. A member always refutes an accusation of
   * itself below 2³¹, because it does not know its previous incarnation after a restart.
   */
  readonly incarnationJumpLimit: number;
  /** Records of a push/pull merged at once, 1 to 65,536. Limits how long the event loop is blocked. */
  readonly mergeSliceLimit: number;
  /** Size limits for decoding. Limits that are not given keep their defaults. */
  readonly wireLimits: Partial<WireLimits>;
}

/** Options as a caller gives them. Only `name` and `advertiseEndpoint` are required. */
export type SwimOptionsInput = Partial<Omit<SwimOptions, "meta">> &
  Pick<SwimOptions, "name" | "advertiseEndpoint"> & {
    /** Default `lan`. */
    readonly profile?: SwimProfile;
    /** Metadata that all other members receive: at most 512 bytes. Text is sent as UTF-8. */
    readonly meta?: Payload;
  };
