/** Settings: the traffic between members. */
import { oldSetting, setting, type Settings } from "./setting.ts";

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
  bind: oldSetting("bind", "text", "0.0.0.0", {
    flag: "-bind=<addr>",
    help: "Address and port for traffic between members.",
    shownDefault: "0.0.0.0:7946",
  }),
  interfaceName: oldSetting("interface", "text", "", {
    flag: "-iface=<name>",
    help: "Network interface to bind to, instead of an address.",
  }),
  advertise: oldSetting("advertise", "text", "", {
    flag: "-advertise=<addr>",
    help: "Address that other members use, if it differs from `bind`: behind NAT or in a container.",
  }),
  encryptKey: oldSetting("encrypt_key", "text", "", {
    flag: "-encrypt=<key>",
    help: "Base64 key of 16, 24 or 32 bytes that encrypts traffic between members.",
    flagHelp:
      "Base64 key of 16, 24 or 32 bytes (see keygen); @PATH reads it from a file, - from standard input.",
    isSecret: true,
  }),
  keyringFile: oldSetting("keyring_file", "text", "", {
    flag: "-keyring-file=<path>",
    help: "File with several keys, the first of which encrypts. `serf keys` keeps it current.",
  }),
  encryptVerifyIncoming: setting("encrypt_verify_incoming", "boolean", true, {
    help: "Refuses what is not encrypted. See [turning encryption on](encryption.md).",
  }),
  encryptVerifyOutgoing: setting("encrypt_verify_outgoing", "boolean", true, {
    help: "Encrypts what is sent. See [turning encryption on](encryption.md).",
  }),
  label: oldSetting("label", "text", "", {
    flag: "-label=<text>",
    help: "Talks only to members with the same label, so that two clusters cannot merge by accident.",
  }),
  profile: oldSetting("profile", "text", "lan", {
    flag: "-profile=<name>",
    help: "Timing for the kind of network; `local` is for one machine.",
    choices: ["lan", "wan", "local"],
  }),
  protocol: setting("protocol", "count", 5, {
    flag: "-protocol=<n>",
    help: "Protocol version to speak, 2 to 5.",
    // The reference also writes "not set" as -1.
    ignores: (version) => Number(version) <= 0,
  }),
  enableCompression: setting("enable_compression", "boolean", true, {
    flag: "-disable-compression",
    help: "Compresses what other members get.",
    flagHelp: "Sends messages uncompressed.",
  }),
  packetSizeBytes: oldSetting("packet_size", "count", 1400, {
    flag: "-packet-size=<bytes>",
    help: `Largest UDP packet in bytes, ${PACKET_BYTES.min} to ${PACKET_BYTES.max}, for networks that [lose large ones](troubleshooting.md#large-packets).`,
  }),
  userEventSizeLimit: oldSetting("user_event_size_limit", "count", 512, {
    help: "Greatest size of a user event, in bytes, at most 9216.",
  }),
  querySizeLimit: oldSetting("query_size_limit", "count", 1024, {
    help: "Greatest size of a query, in bytes.",
  }),
  queryResponseSizeLimit: oldSetting("query_response_size_limit", "count", 1024, {
    help: "Greatest size of an answer to a query, in bytes.",
  }),
  disableCoordinates: oldSetting("disable_coordinates", "boolean", false, {
    help: "Does not estimate round-trip times.",
  }),
  disableFlapDamping: oldSetting("disable_flap_damping", "boolean", false, {
    help: "Shows every failure and return of an unstable member at once.",
  }),
  disableEagerGossip: oldSetting("disable_eager_gossip", "boolean", false, {
    help: "Sends news only in gossip rounds and on pings, as HashiCorp's agent does. Events are then slower, and may be lost at high rates. Failure detection stays ours.",
  }),
  ignoreRefusals: setting("ignore_refusals", "boolean", false, {
    help: "Takes a refused connection for no sign of a failure, as HashiCorp's agent does. Set it on all members if a firewall rejects packets at times. A killed agent is then found later.",
  }),
};
