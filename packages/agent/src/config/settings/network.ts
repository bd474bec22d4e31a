/** Settings: the traffic between members. */
import { legacySetting, setting, type Settings } from "./setting.ts";

/**
 * The range of `packet_size`. The lower end has room for news about a member with 512 bytes of tags
 * and a name of 128 bytes, encrypted. The upper end is the limit of UDP over IPv4.
 */
export const PACKET_BYTES = { min: 800, max: 65_507 } as const;

/** A part of `AgentConfig`. */
export interface NetworkConfig {
  /** `host`, `host:port`, `[v6]`, `[v6]:port`. */
  readonly bind: string;
  /** Network interface to bind to; empty = none. */
  readonly interfaceName: string;
  /** The address that others connect to; empty = the bind address. */
  readonly advertise: string;
  /** Base64 of 16, 24 or 32 bytes; empty = no encryption. */
  readonly encryptKey: string;
  readonly keyringFile: string;
  /**
   * Refuse unencrypted messages. It is off while encryption is being introduced in a running
   * cluster.
   */
  readonly encryptVerifyIncoming?: boolean;
  /**
   * Encrypt all sent messages. It is off while encryption is being introduced in a running cluster.
   */
  readonly encryptVerifyOutgoing?: boolean;
  /** Only members with the same label can talk to each other; empty = none. */
  readonly label?: string;
  /** `lan`, `wan` or `local`. */
  readonly profile: string;
  /** Version of Serf's protocol, 2 to 5. */
  readonly protocol: number;
  readonly enableCompression: boolean;
  /** The most bytes of a UDP packet that carries several messages, without IP and UDP headers. */
  readonly packetSizeBytes?: number;
  /** At most 9216. */
  readonly userEventSizeLimit: number;
  readonly querySizeLimit: number;
  readonly queryResponseSizeLimit: number;
  readonly disableCoordinates: boolean;
  /** Show every failure and return of a flapping member, as the reference does. */
  readonly disableFlapDamping: boolean;
  /** Send news only in gossip rounds and on pings. Members then do not compare their events either. */
  readonly disableEagerGossip?: boolean;
  /** A refused connection does not make a member fail sooner. */
  readonly ignoreRefusals?: boolean;
}

/** The entry of each field. */
export const networkSettings: Settings<NetworkConfig> = {
  bind: legacySetting("bind", "text", "0.0.0.0", {
    flag: "-bind=<addr>",
    help: "Address and port to listen on for gossip between members.",
    shownDefault: "0.0.0.0:7946",
  }),
  interfaceName: legacySetting("interface", "text", "", {
    flag: "-iface=<name>",
    help: "Network interface to bind to, instead of an address.",
  }),
  advertise: legacySetting("advertise", "text", "", {
    flag: "-advertise=<addr>",
    help: "Address to advertise to other members if it differs from `bind`, for example behind NAT or in a container.",
  }),
  encryptKey: legacySetting("encrypt_key", "text", "", {
    flag: "-encrypt=<key>",
    help: "Gossip encryption key: 16, 24 or 32 bytes, base64-encoded.",
    flagHelp:
      "Gossip encryption key: 16, 24 or 32 bytes, base64-encoded (see keygen). Use @PATH to " +
      "read it from a file, or - for standard input.",
    isSecret: true,
  }),
  keyringFile: legacySetting("keyring_file", "text", "", {
    flag: "-keyring-file=<path>",
    help: "File that stores the encryption keys, with the primary key first. Changes made with `serf keys` are saved to this file.",
  }),
  encryptVerifyIncoming: setting("encrypt_verify_incoming", "boolean", true, {
    help: "Reject unencrypted incoming messages. See [enabling encryption](encryption.md).",
  }),
  encryptVerifyOutgoing: setting("encrypt_verify_outgoing", "boolean", true, {
    help: "Encrypt outgoing messages. See [enabling encryption](encryption.md).",
  }),
  label: legacySetting("label", "text", "", {
    flag: "-label=<text>",
    help: "Cluster label. Members communicate only if their labels match, which prevents two clusters from merging by accident.",
  }),
  profile: legacySetting("profile", "text", "lan", {
    flag: "-profile=<name>",
    help: "Timing profile for the type of network. Use `local` for a cluster on one machine.",
    choices: ["lan", "wan", "local"],
  }),
  protocol: setting("protocol", "count", 5, {
    flag: "-protocol=<n>",
    help: "Serf protocol version to use, 2 to 5.",
    // The reference also writes "not set" as -1.
    ignores: (version) => Number(version) <= 0,
  }),
  enableCompression: setting("enable_compression", "boolean", true, {
    flag: "-disable-compression",
    help: "Compress messages sent to other members.",
    flagHelp: "Disable message compression.",
  }),
  packetSizeBytes: legacySetting("packet_size", "count", 1400, {
    flag: "-packet-size=<bytes>",
    help: `Maximum UDP packet size in bytes, ${PACKET_BYTES.min} to ${PACKET_BYTES.max}. Lower it on networks that [drop large packets](troubleshooting.md#large-packets).`,
  }),
  userEventSizeLimit: legacySetting("user_event_size_limit", "count", 512, {
    help: "Maximum size of a user event in bytes, up to 9216.",
  }),
  querySizeLimit: legacySetting("query_size_limit", "count", 1024, {
    help: "Maximum size of a query in bytes.",
  }),
  queryResponseSizeLimit: legacySetting("query_response_size_limit", "count", 1024, {
    help: "Maximum size of a query response in bytes.",
  }),
  disableCoordinates: legacySetting("disable_coordinates", "boolean", false, {
    help: "Disable network coordinates, which estimate round-trip times.",
  }),
  disableFlapDamping: legacySetting("disable_flap_damping", "boolean", false, {
    help: "Disable flap damping, so that every failure and recovery of an unstable member is reported immediately.",
  }),
  disableEagerGossip: legacySetting("disable_eager_gossip", "boolean", false, {
    help:
      "Use standard gossip instead of eager gossip: send updates only in gossip rounds and " +
      "piggybacked on pings, as HashiCorp Serf does. Events have higher latency and may be " +
      "lost at high rates. Failure detection is not affected.",
  }),
  ignoreRefusals: setting("ignore_refusals", "boolean", false, {
    help: "Do not treat a refused connection as evidence of failure, which matches HashiCorp Serf. Set this on all members if a firewall sometimes rejects packets. A killed agent then takes longer to detect.",
  }),
};
