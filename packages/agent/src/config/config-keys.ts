/**
 * Every setting of an agent: its key in files, the type of its value, its default, and its flag if it
 * has one.
 *
 * Files, flags, merging and the documentation use this table, so they always agree.
 * Source: agent specification §1, §2.
 */
import type { AgentConfig, CompleteAgentConfig } from "./agent-config.ts";

/** How a value is written, and which of two values wins. */
export type SettingKind =
  /** The later one wins unless it is empty. */
  | "text"
  /** A boolean that stays true once a file or flag has set it. */
  | "claim"
  /** A boolean of which the later value wins, also if it is `false`. Its flag means `false`. */
  | "switch"
  /** A whole number. The later one wins unless it is 0. */
  | "count"
  /** Milliseconds, written as in `1m30s`. The later one wins unless it is 0. */
  | "duration"
  /** The same in seconds, also written as a number. */
  | "seconds"
  /** Texts, which are appended. */
  | "list"
  /** Texts or objects, which are appended. The part of the agent that uses them checks them. */
  | "items"
  /** Texts by name, which are merged. */
  | "tags";

/** What the table below says about a field. */
interface Setting<Value> {
  /** Keys of the object `mdns` are written as `mdns.<key>`. */
  readonly key: string;
  readonly kind: SettingKind;
  readonly usual: Value;
  /** Without the dash; absent = only files can set it. */
  readonly flag: string | undefined;
  /** A reload applies it. For all others, a reload says that the change needs a restart. */
  readonly isReloaded?: true;
  /** The value is never shown. */
  readonly isSecret?: true;
}

function setting<Value>(
  key: string,
  kind: SettingKind,
  usual: Value,
  flag?: string,
): Setting<Value> {
  return { key, kind, usual, flag };
}

function reloaded<Value>(plain: Setting<Value>): Setting<Value> {
  return { ...plain, isReloaded: true };
}

function secret<Value>(plain: Setting<Value>): Setting<Value> {
  return { ...plain, isSecret: true };
}

/**
 * The range of `packet_size`. The lower end has room for news about a member with 512 bytes of tags
 * and a name of 128 bytes, encrypted. The upper end is the limit of UDP over IPv4.
 */
export const PACKET_BYTES = { min: 800, max: 65_507 } as const;

/** The default address of the RPC server. */
export const defaultRpcAddress = "127.0.0.1:7373";

const SETTINGS: {
  readonly [Field in keyof CompleteAgentConfig]: Setting<CompleteAgentConfig[Field]>;
} = {
  nodeName: setting("node_name", "text", "", "node"),
  bind: setting("bind", "text", "0.0.0.0", "bind"),
  interfaceName: setting("interface", "text", "", "iface"),
  advertise: setting("advertise", "text", "", "advertise"),
  encryptKey: secret(setting("encrypt_key", "text", "", "encrypt")),
  keyringFile: setting("keyring_file", "text", "", "keyring-file"),
  logLevel: reloaded(setting("log_level", "text", "INFO", "log-level")),
  logFormat: setting("log_format", "text", "text", "log-format"),
  role: reloaded(setting("role", "text", "", "role")),
  rpcAddress: setting("rpc_addr", "text", defaultRpcAddress, "rpc-addr"),
  rpcAuth: secret(setting("rpc_auth", "text", "")),
  rpcAuthFile: setting("rpc_auth_file", "text", "", "rpc-auth-file"),
  profile: setting("profile", "text", "lan", "profile"),
  snapshotPath: setting("snapshot_path", "text", "", "snapshot"),
  tagsFile: setting("tags_file", "text", "", "tags-file"),
  discover: setting("discover", "text", "", "discover"),
  mdnsInterface: setting("mdns.interface", "text", "", "mdns-iface"),
  syslogFacility: setting("syslog_facility", "text", "LOCAL0"),
  statsiteAddress: setting("statsite_addr", "text", ""),
  statsdAddress: setting("statsd_addr", "text", ""),
  httpAddress: setting("http_addr", "text", "", "http-addr"),
  dnsAddress: setting("dns_addr", "text", "", "dns-addr"),
  dnsDomain: setting("dns_domain", "text", "serf.", "dns-domain"),
  consulAddress: setting("consul_addr", "text", "", "consul-addr"),
  consulDatacenter: setting("consul_datacenter", "text", "dc1", "consul-datacenter"),
  label: setting("label", "text", "", "label"),
  replayOnJoin: reloaded(setting("replay_on_join", "claim", false, "replay")),
  mdnsDisableIpv4: setting("mdns.disable_ipv4", "claim", false, "mdns-disable-ipv4"),
  mdnsDisableIpv6: setting("mdns.disable_ipv6", "claim", false, "mdns-disable-ipv6"),
  enableSyslog: setting("enable_syslog", "claim", false, "syslog"),
  rejoinAfterLeave: setting("rejoin_after_leave", "claim", false, "rejoin"),
  leaveOnTerminate: reloaded(setting("leave_on_terminate", "claim", false)),
  skipLeaveOnInterrupt: reloaded(setting("skip_leave_on_interrupt", "claim", false)),
  disableNameResolution: setting("disable_name_resolution", "claim", false),
  disableCoordinates: setting("disable_coordinates", "claim", false),
  disableFlapDamping: setting("disable_flap_damping", "claim", false),
  disableEagerGossip: setting("disable_eager_gossip", "claim", false),
  validateNodeNames: setting("validate_node_names", "claim", false),
  disableRpc: setting("disable_rpc", "claim", false),
  protocol: setting("protocol", "count", 5, "protocol"),
  retryMaxAttempts: reloaded(setting("retry_max_attempts", "count", 0, "retry-max")),
  queryResponseSizeLimit: setting("query_response_size_limit", "count", 1024),
  querySizeLimit: setting("query_size_limit", "count", 1024),
  userEventSizeLimit: setting("user_event_size_limit", "count", 512),
  tags: reloaded(setting("tags", "tags", {}, "tag")),
  retryIntervalMs: reloaded(setting("retry_interval", "duration", 30_000, "retry-interval")),
  retryJoinOnce: reloaded(setting("retry_join_once", "claim", false)),
  readyTimeoutMs: setting("ready_timeout", "duration", 60_000),
  broadcastTimeoutMs: setting("broadcast_timeout", "duration", 5_000, "broadcast-timeout"),
  reconnectIntervalMs: setting("reconnect_interval", "duration", 30_000),
  reconnectTimeoutMs: setting("reconnect_timeout", "duration", 24 * 3_600_000),
  tombstoneTimeoutMs: setting("tombstone_timeout", "duration", 24 * 3_600_000),
  handlerTimeoutMs: setting("handler_timeout", "duration", 0),
  eventHandlers: reloaded(setting("event_handlers", "list", [], "event-handler")),
  services: reloaded(setting("services", "items", [], "service")),
  startJoin: setting("start_join", "list", [], "join"),
  retryJoin: reloaded(setting("retry_join", "list", [], "retry-join")),
  httpNames: reloaded(setting("http_names", "list", [], "http-name")),
  httpReadToken: secret(reloaded(setting("http_read_token", "text", "", "http-read-token"))),
  httpReadTokenFile: reloaded(setting("http_read_token_file", "text", "", "http-read-token-file")),
  httpCertFile: reloaded(setting("http_cert_file", "text", "", "http-cert-file")),
  httpKeyFile: reloaded(setting("http_key_file", "text", "", "http-key-file")),
  enableCompression: setting("enable_compression", "switch", true, "disable-compression"),
  encryptVerifyIncoming: setting("encrypt_verify_incoming", "switch", true),
  encryptVerifyOutgoing: setting("encrypt_verify_outgoing", "switch", true),
  dnsTtlSeconds: setting("dns_ttl", "seconds", 0, "dns-ttl"),
  dnsPreferredTag: setting("dns_prefer", "text", "", "dns-prefer"),
  packetSizeBytes: setting("packet_size", "count", 1400, "packet-size"),
};

/** A key, and the field that it fills. */
export type FieldKey = Setting<unknown> & { readonly field: keyof AgentConfig };

/** A key in configuration files. */
export type ConfigKey =
  | FieldKey
  /** Accepted but without effect, as in the reference. */
  | { readonly key: string; readonly kind: "ignored-claim" };

/** The keys that fill a field. */
export const fieldKeys: readonly FieldKey[] = Object.entries(SETTINGS).map(([field, each]) => {
  return { ...each, field: field as keyof AgentConfig };
});

export const configKeys: readonly ConfigKey[] = [
  ...fieldKeys,
  { key: "MsgpackUseNewTimeFormat", kind: "ignored-claim" },
];

/** The configuration of an agent without files and flags. */
export const defaultAgentConfig: CompleteAgentConfig = Object.fromEntries(
  Object.entries(SETTINGS).map(([field, { usual }]) => [field, usual]),
) as never;

/** The key and the flag of a field. */
export function settingOf(field: keyof AgentConfig): Setting<unknown> {
  return SETTINGS[field];
}
