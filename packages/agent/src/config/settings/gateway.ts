/** Settings: the gateway's servers for HTTP, DNS, and tools that read Consul. */
import { legacySetting, setting, type Settings } from "./setting.ts";

/** A part of `AgentConfig`. */
export interface GatewayConfig {
  /** Address of the gateway's HTTP server: `host:port`; empty = off. */
  readonly httpAddress?: string;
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
  /** Address of the gateway's DNS server, UDP and TCP: `host:port`; empty = off. */
  readonly dnsAddress?: string;
  /** The domain of the members' DNS names. */
  readonly dnsDomain?: string;
  /** The key of a tag: DNS prefers instances whose member has this agent's value of it. */
  readonly dnsPreferredTag?: string;
  /** How long resolvers may cache a DNS answer; whole seconds. */
  readonly dnsTtlSeconds?: number;
  /** Address at which the gateway answers tools that read Consul: `host:port`; empty = off. */
  readonly consulAddress?: string;
  /** The name of the datacenter in those answers, and in DNS names. */
  readonly consulDatacenter?: string;
}

/** The entry of each field. */
export const gatewaySettings: Settings<GatewayConfig> = {
  httpAddress: legacySetting("http_addr", "text", "", {
    flag: "-http-addr=<addr>",
    help: "Address for the dashboard, the HTTP API and Prometheus metrics. Disabled by default.",
  }),
  httpNames: setting("http_names", "list", [], {
    flag: "-http-name=<name>",
    help: "Host names that clients or a proxy use to reach `http_addr`.",
    isReloaded: true,
  }),
  httpReadToken: legacySetting("http_read_token", "text", "", {
    flag: "-http-read-token=<token>",
    help: "Read-only token for `http_addr`, with no access to encryption keys or logs.",
    isReloaded: true,
    isSecret: true,
  }),
  httpReadTokenFile: legacySetting("http_read_token_file", "text", "", {
    flag: "-http-read-token-file=<path>",
    help: "File that contains the read-only token.",
    isReloaded: true,
  }),
  httpCertFile: legacySetting("http_cert_file", "text", "", {
    flag: "-http-cert-file=<path>",
    help: "Certificate chain file (PEM). Enables HTTPS on `http_addr`.",
    isReloaded: true,
  }),
  httpKeyFile: legacySetting("http_key_file", "text", "", {
    flag: "-http-key-file=<path>",
    help: "Private key file (PEM) of the HTTPS certificate.",
    isReloaded: true,
  }),
  dnsAddress: legacySetting("dns_addr", "text", "", {
    flag: "-dns-addr=<addr>",
    help: "Address for the DNS server, which resolves members and services. Disabled by default.",
  }),
  dnsDomain: legacySetting("dns_domain", "text", "serf.", {
    flag: "-dns-domain=<name>",
    help: "DNS domain to serve.",
  }),
  dnsPreferredTag: setting("dns_prefer", "text", "", {
    flag: "-dns-prefer=<key>",
    help:
      "In DNS responses, prefer instances whose member shares this tag's value with the agent, " +
      "for example `zone`. If none of them is usable, fall back to the other instances.",
  }),
  dnsTtlSeconds: legacySetting("dns_ttl", "seconds", 0, {
    flag: "-dns-ttl=<duration>",
    help: "TTL of DNS records: how long resolvers may cache them.",
  }),
  consulAddress: setting("consul_addr", "text", "", {
    flag: "-consul-addr=<addr>",
    help: "Address for the [Consul-compatible API](consul.md). Disabled by default.",
  }),
  consulDatacenter: setting("consul_datacenter", "text", "dc1", {
    flag: "-consul-datacenter=<name>",
    help: "Datacenter name used in the Consul-compatible API and in DNS names.",
  }),
};
