/**
 * The SWIM options. The counterpart in memberlist is `config.go`.
 *
 * `resolveSwimOptions` applies a profile's defaults, validates the values and freezes the result.
 * `Swim` does not validate them again.
 *
 * Source: behaviour specification §16 (defaults), §14 (limits).
 */
import type { Payload } from "./core/argument-validation.ts";
import type { Keyring } from "./keyring.ts";
import type { Endpoint } from "./endpoint.ts";
import type { WireLimits } from "./wire/index.ts";

/**
 * A set of timing defaults: `lan` for a single data centre, `wan` for the internet, or `local` for
 * a single machine.
 */
export type SwimProfile = "lan" | "wan" | "local";

/** The options of one member. Durations are in milliseconds and may be fractional. */
export interface SwimOptions {
  /**
   * The member name. It must be unique in the cluster and at most `nameBytesLimit` bytes of UTF-8.
   */
  readonly name: string;
  /** The endpoint that peers use to reach this member, with a port from 1 to 65535. */
  readonly advertiseEndpoint: Endpoint;
  /**
   * Initially advertise an IPv4 address in its 16-byte IPv4-mapped form, as memberlist does when it
   * picks the address itself. If the cluster already has this member's address in either the 4-byte
   * or the 16-byte form, the member keeps that form. Default false. With `startSwim`, the default
   * depends on `bind` and `advertise` instead.
   */
  readonly mappedAddress?: boolean;
  /**
   * The local listening port, which is also assumed for a peer that advertises port 0. Default: the
   * advertised port.
   */
  readonly bindPort: number;
  /**
   * Include the advertised endpoint in pings as the reply address. Turning this off saves 30 bytes
   * per ping, and receivers then reply to the datagram's source address, as memberlist did before
   * 0.2.0. Default true. With `startSwim`, the default depends on `bind` and `advertise` instead.
   */
  readonly nameSource: boolean;
  /** Up to 512 bytes of opaque metadata, gossiped to all members. Default: empty. */
  readonly meta: Uint8Array;

  /**
   * The memberlist protocol version, from 1 to 5. Version 1 ignores ports in messages and pads
   * encrypted data. Default 2.
   */
  readonly protocolVersion: number;
  /** The lowest protocol version that the delegate supports, from 0 to 255. Default 0. */
  readonly delegateProtocolMin: number;
  /** The highest protocol version that the delegate supports, from 0 to 255. Default 0. */
  readonly delegateProtocolMax: number;
  /** The protocol version that the delegate uses, from 0 to 255. Default 0. */
  readonly delegateProtocolVersion: number;

  /** The timing profile that supplies the defaults of the other options. Default `lan`. */
  readonly profile?: SwimProfile;
  /**
   * The interval between probes in milliseconds. A shorter interval detects failures faster but
   * sends more packets. 0 disables probing. Default 1,000 (`wan`: 5,000, `local`: 1,000).
   */
  readonly probeIntervalMs: number;
  /**
   * How many milliseconds to wait for a direct ack before sending indirect pings. The network's
   * 99th percentile RTT is a good value. Default 500 (`wan`: 3,000, `local`: 200).
   */
  readonly probeTimeoutMs: number;
  /**
   * The number of members asked to ping an unresponsive member indirectly, from 0 to 255. A higher
   * value tolerates more packet loss. Default 3 (`wan`: 3, `local`: 1).
   */
  readonly indirectPingCount: number;
  /**
   * How many times an unanswered direct ping is retransmitted within `probeTimeoutMs`, from 0 to 8.
   * Default 2. If you build the options without `resolveSwimOptions`, an omitted value means 0.
   */
  readonly repeatedPingCount?: number;
  /**
   * Ignore acks from addresses that were not pinged. When this is off, such acks produce a
   * diagnostic report but are accepted, because a member that is multi-homed or behind NAT may
   * reply from a different address. Default false.
   */
  readonly strictAnswerSource: boolean;
  /** Disable the fallback TCP ping to members that do not respond over UDP. Default false. */
  readonly disableStreamPings: boolean;
  /**
   * Disable the fallback TCP ping to each member for whose name this function returns true.
   * Default: none.
   */
  readonly disableStreamPingsFor?: (name: string) => boolean;
  /**
   * The maximum factor by which a member that appears to be overloaded lengthens its own probe
   * interval, from 1 to 256. The factor is Lifeguard's local health score plus one, so 1 keeps the
   * score at 0 and disables the mechanism. Default 8.
   */
  readonly awarenessMaxMultiplier: number;

  /**
   * Scales the suspicion timeout, which is the time that a suspected member has to refute the
   * suspicion. The multiplier ranges from 1 to 1000. A higher value gives fewer false positives but
   * slower failure detection. Default 4 (`wan`: 6, `local`: 3).
   */
  readonly suspicionMultiplier: number;
  /**
   * The suspicion timeout is multiplied by this factor if no other member confirms the suspicion.
   * The range is 1 to 1000. Default 6.
   */
  readonly suspicionMaxTimeoutMultiplier: number;

  /**
   * The interval between gossip rounds in milliseconds. 0 disables gossip. Default 200 (`wan`: 500,
   * `local`: 100).
   */
  readonly gossipIntervalMs: number;
  /**
   * The number of members to gossip to in each round, from 0 to 255. 0 disables gossip. Default 3
   * (`wan`: 4, `local`: 3).
   */
  readonly gossipFanout: number;
  /**
   * How many milliseconds a dead member keeps receiving gossip before it is reaped. Default 30,000
   * (`wan`: 60,000, `local`: 15,000).
   */
  readonly gossipToTheDeadMs: number;
  /**
   * Each update is transmitted `retransmitMultiplier · ceil(log10(n + 1))` times in a cluster of n
   * members. The multiplier ranges from 1 to 1000. Default 4 (`wan`: 4, `local`: 2).
   */
  readonly retransmitMultiplier: number;
  /**
   * Send new updates immediately. When this is off, an update waits for the next gossip round at
   * each hop, as in memberlist. Default true.
   */
  readonly eagerGossip: boolean;
  /**
   * The rate limit for eager gossip in datagrams per second, from 1 to 100,000. Above half this
   * rate, eager gossip skips peers that use standard gossip, such as HashiCorp memberlist. Default
   * 2,000.
   */
  readonly eagerGossipPerSecond: number;
  /**
   * When a member becomes suspect, a few peers make that member the target of their next regular
   * probe. The suspicion is then confirmed or refuted faster, without extra probes. Default true.
   */
  readonly checkSuspects: boolean;
  /**
   * Halve the timeout of a confirmed suspicion when the suspect refuses a TCP connection. A refused
   * connection usually means that the process is gone. Turn this off if a firewall sometimes
   * rejects connections to live members. Default true.
   */
  readonly believeRefusals: boolean;
  /**
   * The fraction of each packet reserved for the delegate's broadcasts while membership updates are
   * queued, from 0 to 0.5. Default 0.25.
   */
  readonly userBroadcastShare: number;

  /**
   * The interval between push/pull exchanges (full state syncs) in milliseconds. It is scaled up in
   * clusters of more than 32 members. 0 disables periodic push/pull. Default 30,000 (`wan`: 60,000,
   * `local`: 15,000).
   */
  readonly pushPullIntervalMs: number;
  /**
   * The timeout in milliseconds for opening a TCP connection, and for each direction of an
   * exchange. Default 10,000 (`wan`: 30,000, `local`: 1,000).
   */
  readonly streamTimeoutMs: number;
  /** The number of addresses that `join` contacts concurrently, from 1 to 255. Default 8. */
  readonly joinParallelism: number;
  /**
   * The maximum number of failed members that this member still tries to reconnect to after
   * removing them from its member table, from 0 to 65,536. Default 256. Serf has its own reconnect
   * policy, and sets this to 0 unless one of the `lostMember` options is given.
   */
  readonly lostMemberLimit: number;
  /**
   * The delay in milliseconds before the first attempt to reconnect to a reaped member. The delay
   * doubles after each attempt, up to 64 times this value. 0 disables these attempts. Default 30 s.
   */
  readonly lostMemberRetryMs: number;
  /**
   * How many milliseconds after a member's failure to stop trying to reconnect, because its address
   * may have been reassigned. Default 24 hours.
   */
  readonly lostMemberTimeoutMs?: number;

  /**
   * How many milliseconds a reaped member's incarnation is remembered, so that stale alive messages
   * cannot resurrect the member. Default 24 hours. With 0, any alive message resurrects the member,
   * as in memberlist. If you build the options without `resolveSwimOptions`, an omitted value means
   * 0.
   */
  readonly deathMemoryMs?: number;
  /**
   * How many milliseconds a member must be dead before a member at another address can take over
   * its name, even without a higher incarnation. 0 disables this kind of takeover, but does not
   * affect `acceptNewAddress`. Default 0.
   */
  readonly deadReclaimMs: number;
  /**
   * Let a member rejoin from a new address under the same name as soon as it has been declared dead
   * at its old address. Default true. HashiCorp memberlist rejects the member until the old record
   * has been reaped.
   */
  readonly acceptNewAddress?: boolean;
  /**
   * Require member names as well as addresses. Joining or sending to an address without a name then
   * fails, and pings that do not name their sender get no response. Default false.
   */
  readonly requireNames: boolean;
  /**
   * An allowlist of CIDR ranges for member addresses, such as `10.0.0.0/8` or `fd00::/8`. An empty
   * array allows all addresses. Default `[]`.
   */
  readonly allowedNetworks: readonly string[];
  /**
   * A label that keeps clusters on the same network separate. It can be up to 255 bytes of UTF-8.
   * Default `""`.
   */
  readonly label: string;
  /** Accept packets without the label. Use this when a proxy strips the label. Default false. */
  readonly skipInboundLabelCheck: boolean;
  /** The AES-GCM encryption keys. Traffic is unencrypted if there is no key. */
  readonly keyring?: Keyring;
  /**
   * Reject unencrypted data when a key is set. Turn this off only while rolling out encryption.
   * Default true.
   */
  readonly verifyIncoming: boolean;
  /**
   * Encrypt all outgoing data when a key is set. Turn this off only while rolling out encryption.
   * Default true.
   */
  readonly verifyOutgoing: boolean;
  /** Compress packets where it saves bytes. Default true. */
  readonly compress: boolean;

  /**
   * The maximum datagram size in bytes, from 512 to 65,507. Datagrams larger than the network's MTU
   * are fragmented. Default 1,400.
   */
  readonly datagramBytes: number;
  /**
   * The maximum number of received messages waiting to be processed, from 1 to 1,048,576. The limit
   * applies separately to alive messages and to all other queued messages. Default 1,024.
   */
  readonly inboundQueueLimit: number;
  /**
   * The maximum number of members in the member table, from 2 to 1,048,576. This protects against a
   * flood of forged names. Default 131,072.
   */
  readonly memberLimit: number;
  /** The maximum number of queued membership updates, from 16 to 1,048,576. Default 65,536. */
  readonly broadcastQueueLimit: number;
  /** The maximum length of a member name in bytes, from 1 to 255. Default 255. */
  readonly nameBytesLimit: number;
  /**
   * Ignore members whose names contain control characters. Default false, because memberlist
   * accepts any name. Regardless of this option, applications must escape names before printing
   * them.
   */
  readonly refuseControlCharacters: boolean;
  /**
   * The maximum total number of concurrent inbound connections, from 1 to 65,536. Default 1,024.
   */
  readonly inboundStreamLimit: number;
  /**
   * The maximum number of concurrent inbound connections per address, from 1 to 65,536. Default
   * 256.
   */
  readonly inboundStreamPerSourceLimit: number;
  /**
   * The memory limit across all open inbound connections, from 1 to 1,099,511,627,776 bytes. It
   * counts received and decompressed bytes, and protects against slow or malicious senders. Default
   * 268,435,456.
   */
  readonly inboundStreamBytesLimit: number;
  /**
   * The maximum number of remote states waiting to be merged, from 1 to 65,536. Push/pull requests
   * beyond this limit get no response. Default 127.
   */
  readonly pushPullServeLimit: number;
  /**
   * The maximum number of concurrent indirect pings that this member performs for peers, from 1 to
   * 65,536. Default 1,024.
   */
  readonly relayLimit: number;
  /**
   * The maximum number of responses per second to non-member addresses, from 0 to 100,000. This
   * bounds the traffic that spoofed messages can trigger. Default 1,000.
   */
  readonly strangerAnswersPerSecond: number;
  /**
   * How far the incarnation in a suspect or dead message may exceed the known incarnation, from 1
   * to 4,294,967,295. A member increments its incarnation on each refutation or metadata change.
   * The limit does not apply to messages about the local member whose incarnation is below 2³¹.
   * Those are always refuted, because a restarted member does not know its previous incarnation.
   * Default 1,048,576.
   */
  readonly incarnationJumpLimit: number;
  /**
   * The number of push/pull records merged per batch, from 1 to 65,536. This limits how long a
   * merge blocks the event loop. Default 128.
   */
  readonly mergeSliceLimit: number;
  /** Size limits for decoding. Limits that are not given keep their defaults. */
  readonly wireLimits: Partial<WireLimits>;
}

/**
 * The options supplied by the caller, before defaults are applied. Only `name` and
 * `advertiseEndpoint` are required.
 */
export type SwimOptionsInput = Partial<Omit<SwimOptions, "meta">> &
  Pick<SwimOptions, "name" | "advertiseEndpoint"> & {
    /** The timing profile that supplies the defaults of the other options. Default `lan`. */
    readonly profile?: SwimProfile;
    /** Up to 512 bytes of metadata that all other members receive. A string is sent as UTF-8. */
    readonly meta?: Payload;
  };
