import type { ServiceEntry } from "../service-entry.ts";

/**
 * The configuration that a program gives to an agent. `config-keys.ts` has the defaults, and the
 * names in files and flags.
 *
 * A new field is always optional, so that programs that list every field keep compiling.
 *
 * Source: agent specification §1.
 */
export interface AgentConfig {
  /** Unique name in the cluster; empty = the host name. */
  readonly nodeName: string;
  /** `host`, `host:port`, `[v6]`, `[v6]:port`. */
  readonly bind: string;
  /** Network interface to bind to; empty = none. */
  readonly interfaceName: string;
  /** The address that others connect to; empty = the bind address. */
  readonly advertise: string;
  /** Base64 of 16, 24 or 32 bytes; empty = no encryption. */
  readonly encryptKey: string;
  readonly keyringFile: string;
  readonly logLevel: string;
  /** `text` or `json`. */
  readonly logFormat: string;
  /** Deprecated: becomes the tag `role`. */
  readonly role: string;
  readonly rpcAddress: string;
  readonly rpcAuth: string;
  /**
   * A file with the RPC token, so that the token is neither in the configuration nor in process
   * lists.
   */
  readonly rpcAuthFile: string;
  /** `lan`, `wan` or `local`. */
  readonly profile: string;
  readonly snapshotPath: string;
  readonly tagsFile: string;
  /** Cluster name for mDNS discovery; empty = off. */
  readonly discover: string;
  readonly mdnsInterface: string;
  readonly syslogFacility: string;
  /** `host:port`; empty = off. */
  readonly statsiteAddress: string;
  /** `host:port`; empty = off. */
  readonly statsdAddress: string;
  /** Address of the gateway's HTTP server: `host:port`; empty = off. */
  readonly httpAddress?: string;
  /** Address of the gateway's DNS server, UDP and TCP: `host:port`; empty = off. */
  readonly dnsAddress?: string;
  /** Only members with the same label can talk to each other; empty = none. */
  readonly label?: string;
  /** The domain of the members' DNS names. */
  readonly dnsDomain?: string;
  /** Address at which the gateway answers tools that read Consul: `host:port`; empty = off. */
  readonly consulAddress?: string;
  /** The name of the datacenter in those answers, and in DNS names. */
  readonly consulDatacenter?: string;
  readonly replayOnJoin: boolean;
  readonly mdnsDisableIpv4: boolean;
  readonly mdnsDisableIpv6: boolean;
  readonly enableSyslog: boolean;
  readonly rejoinAfterLeave: boolean;
  readonly leaveOnTerminate: boolean;
  readonly skipLeaveOnInterrupt: boolean;
  readonly disableNameResolution: boolean;
  readonly disableCoordinates: boolean;
  /** Show every failure and return of a flapping member, as the reference does. */
  readonly disableFlapDamping: boolean;
  /** Send news only in gossip rounds and on pings. Members then do not compare their events either. */
  readonly disableEagerGossip?: boolean;
  readonly validateNodeNames: boolean;
  /** Do not start the RPC server. */
  readonly disableRpc: boolean;
  /** Version of Serf's protocol, 2 to 5. */
  readonly protocol: number;
  /** 0 = no limit. */
  readonly retryMaxAttempts: number;
  readonly queryResponseSizeLimit: number;
  readonly querySizeLimit: number;
  /** At most 9216. */
  readonly userEventSizeLimit: number;
  readonly retryIntervalMs: number;
  /** Stop reading `retryJoin` after the first join, as the reference does. */
  readonly retryJoinOnce?: boolean;
  /** How long an agent that was told where to join is not ready while it has met nobody. */
  readonly readyTimeoutMs?: number;
  readonly broadcastTimeoutMs: number;
  readonly reconnectIntervalMs: number;
  readonly reconnectTimeoutMs: number;
  readonly tombstoneTimeoutMs: number;
  /** How long a handler may run; 0 = no limit. */
  readonly handlerTimeoutMs: number;
  readonly eventHandlers: readonly string[];
  readonly startJoin: readonly string[];
  readonly retryJoin: readonly string[];
  /** Host names besides `localhost` under which browsers may open the HTTP gateway. */
  readonly httpNames?: readonly string[];
  /** A second token for the HTTP gateway, which only reads; empty = none. */
  readonly httpReadToken?: string;
  /** A file with that token. */
  readonly httpReadTokenFile?: string;
  /** The certificate chain of the HTTP gateway, as PEM; empty = no HTTPS. */
  readonly httpCertFile?: string;
  /** The private key of that certificate, as PEM. */
  readonly httpKeyFile?: string;
  readonly enableCompression: boolean;
  /**
   * Refuse unencrypted messages. It is off while encryption is being introduced in a running
   * cluster.
   */
  readonly encryptVerifyIncoming?: boolean;
  /**
   * Encrypt all sent messages. It is off while encryption is being introduced in a running cluster.
   */
  readonly encryptVerifyOutgoing?: boolean;
  readonly tags: Readonly<Record<string, string>>;
  /** The services of this member, with their checks. */
  readonly services?: readonly ServiceEntry[];
  /** How long resolvers may cache a DNS answer; whole seconds. */
  readonly dnsTtlSeconds?: number;
  /** The key of a tag: DNS prefers instances whose member has this agent's value of it. */
  readonly dnsPreferredTag?: string;
  /** The most bytes of a UDP packet that carries several messages, without IP and UDP headers. */
  readonly packetSizeBytes?: number;
}

/** A configuration with every field, as an agent runs with it. */
export type CompleteAgentConfig = Required<AgentConfig>;
