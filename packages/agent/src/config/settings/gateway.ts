/** Settings: the gateway's servers for HTTP, DNS, and tools that read Consul. */
import { oldSetting, setting, type Settings } from "./setting.ts";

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
  httpAddress: oldSetting("http_addr", "text", "", {
    flag: "-http-addr=<addr>",
    help: "Serves the dashboard, the HTTP API and Prometheus metrics here. Off by default.",
  }),
  httpNames: setting("http_names", "list", [], {
    flag: "-http-name=<name>",
    help: "Host names by which clients or a proxy reach `http_addr`.",
    isReloaded: true,
  }),
  httpReadToken: oldSetting("http_read_token", "text", "", {
    flag: "-http-read-token=<token>",
    help: "A token for `http_addr` that only reads, without keys and log.",
    isReloaded: true,
    isSecret: true,
  }),
  httpReadTokenFile: oldSetting("http_read_token_file", "text", "", {
    flag: "-http-read-token-file=<path>",
    help: "A file that holds that token.",
    isReloaded: true,
  }),
  httpCertFile: oldSetting("http_cert_file", "text", "", {
    flag: "-http-cert-file=<path>",
    help: "Serves `http_addr` as HTTPS with this certificate chain (PEM).",
    isReloaded: true,
  }),
  httpKeyFile: oldSetting("http_key_file", "text", "", {
    flag: "-http-key-file=<path>",
    help: "The private key of that certificate (PEM).",
    isReloaded: true,
  }),
  dnsAddress: oldSetting("dns_addr", "text", "", {
    flag: "-dns-addr=<addr>",
    help: "Answers DNS questions about members here. Off by default.",
  }),
  dnsDomain: oldSetting("dns_domain", "text", "serf.", {
    flag: "-dns-domain=<name>",
    help: "Domain under which DNS names members.",
  }),
  dnsPreferredTag: setting("dns_prefer", "text", "", {
    flag: "-dns-prefer=<key>",
    help: "DNS answers with the instances whose member has this agent's value of this tag, while one is usable.",
  }),
  dnsTtlSeconds: oldSetting("dns_ttl", "seconds", 0, {
    flag: "-dns-ttl=<duration>",
    help: "How long resolvers may keep a DNS answer.",
  }),
  consulAddress: setting("consul_addr", "text", "", {
    flag: "-consul-addr=<addr>",
    help: "Answers [tools that read Consul](consul.md) here. Off by default.",
  }),
  consulDatacenter: setting("consul_datacenter", "text", "dc1", {
    flag: "-consul-datacenter=<name>",
    help: "Name of the datacenter for those tools, and in DNS names.",
  }),
};
