/**
 * Runs the HTTP, Consul and DNS servers inside the agent process.
 *
 * To speed up startup, this module is loaded only if a gateway address is configured.
 */
import type { Agent, AgentLog, CompleteAgentConfig, Metrics } from "@x/agent";
import { checkHttpAccess } from "../http/server/http-server.ts";
import {
  checkCertificateDates,
  type DnsServer,
  type HttpServerOptions,
  type ListenAddress,
  LocalAgent,
  parseDatacenter,
  parseDnsDomain,
  parseListenAddress,
  readHttpSecrets,
  type ReloadableHttpServer,
  startConsulApi,
  startDnsServer,
  startHttpServer,
} from "../index.ts";

// In the standalone binary, this file is the entry point of the gateway's bundle. It therefore also
// exports everything that the CLI's gateway commands need.
export * from "../index.ts";

const DEFAULT_PORTS = { httpAddress: 8373, dnsAddress: 8653, consulAddress: 8500 } as const;

/** The name of a setting that holds a gateway listen address. */
export type GatewayField = keyof typeof DEFAULT_PORTS;

/** The parts of a running agent that the gateway uses. */
export interface GatewayParts {
  readonly agent: Agent;
  readonly config: CompleteAgentConfig;
  readonly log: AgentLog;
  readonly metrics: Metrics;
  /** The RPC token, which HTTP clients must also send. Empty if no token is set. */
  readonly authKey: string;
  /**
   * The token that allows reading, registering instances, sending heartbeats and draining. Empty if
   * no such token is set.
   */
  readonly servicesToken: string;
}

/** A running gateway. */
export interface RunningGateway {
  /** The address of the HTTP API; absent if it is off. */
  readonly httpUrl?: string;
  /** The address of the Consul API; absent if it is off. */
  readonly consulUrl?: string;
  /** The address of the DNS server; absent if it is off. */
  readonly dnsAddress?: string;
  /**
   * Reloads the allowed host names, the read token and the certificate of the HTTP servers.
   *
   * @throws if a setting is invalid. The old settings then remain in effect.
   */
  reload(config: CompleteAgentConfig): Promise<void>;
  close(): Promise<void>;
}

/**
 * Parses the listen address in the setting `field`, using that server's default port if needed.
 *
 * @throws {RangeError} if the setting is not a valid address.
 */
export function gatewayAddress(config: CompleteAgentConfig, field: GatewayField): ListenAddress {
  return parseListenAddress(config[field], DEFAULT_PORTS[field]);
}

/**
 * Functions that validate the gateway settings without starting a server. Each throws a user-facing
 * error. They are separate functions so that a caller can run them all and report every error.
 */
export const gatewayChecks: Readonly<
  Record<
    GatewayField | "httpFiles" | "dnsDomain" | "datacenter",
    (config: CompleteAgentConfig) => unknown
  >
> = {
  async httpFiles(config) {
    const { tls } = await readHttpSecrets(config);
    if (tls !== undefined) checkCertificateDates(tls);
  },
  httpAddress: (config) => checkAccess(config, "httpAddress"),
  consulAddress: (config) => checkAccess(config, "consulAddress"),
  dnsAddress: (config) => gatewayAddress(config, "dnsAddress"),
  dnsDomain: ({ dnsDomain }) => parseDnsDomain(dnsDomain),
  datacenter: ({ consulDatacenter }) => parseDatacenter(consulDatacenter),
};

async function checkAccess(config: CompleteAgentConfig, field: GatewayField): Promise<void> {
  const listen = gatewayAddress(config, field);
  // `checkHttpAccess` only needs to know which tokens are set and whether they differ, so the path
  // of a token file can stand in for the token. The path is used for:
  // - the RPC and services tokens, whose files are read at startup;
  // - the read token, if its file is unreadable. `gatewayChecks.httpFiles` reports that error.
  const { readToken } = await readHttpSecrets({
    ...config,
    httpCertFile: "",
    httpKeyFile: "",
  }).catch(() => ({ readToken: config.httpReadToken || config.httpReadTokenFile }));
  const token = config.rpcAuth || config.rpcAuthFile;
  const servicesToken = config.servicesToken || config.servicesTokenFile;
  checkHttpAccess({ listen, token, readToken, servicesToken });
}

/**
 * Starts the configured gateway servers.
 *
 * @throws {RangeError} for an invalid address, or a non-loopback HTTP address without a token.
 * @throws if a file cannot be read or an address cannot be bound.
 */
export async function startGateway(parts: GatewayParts): Promise<RunningGateway> {
  const { config, log, authKey, servicesToken } = parts;
  const agent = new LocalAgent(parts);
  parts.agent.backend.noteCatalogueReader();
  const onFault = (text: string): void => log.log("ERR", "agent", text);
  const onWarning = (text: string): void => log.log("WARN", "agent", text);
  const httpOptions = async (field: GatewayField): Promise<HttpServerOptions> => ({
    agent,
    listen: gatewayAddress(config, field),
    token: authKey,
    servicesToken,
    ...(await readHttpSecrets(config)),
    isRpcPrivate: config.disableRpc || config.rpcAddress.startsWith("unix:"),
    names: config.httpNames,
    onFault,
    onWarning,
  });
  let http: ReloadableHttpServer | undefined;
  let consul: ReloadableHttpServer | undefined;
  let dns: DnsServer | undefined;
  const close = async (): Promise<void> => {
    await agent.close();
    await Promise.all([http?.close(), consul?.close(), dns?.close()]);
  };
  try {
    if (config.httpAddress !== "") http = await startHttpServer(await httpOptions("httpAddress"));
    if (config.consulAddress !== "") {
      const datacenter = parseDatacenter(config.consulDatacenter);
      consul = await startConsulApi({ ...(await httpOptions("consulAddress")), datacenter });
    }
    if (config.dnsAddress !== "") {
      dns = await startDnsServer({
        agent,
        listen: gatewayAddress(config, "dnsAddress"),
        domain: config.dnsDomain,
        datacenter: parseDatacenter(config.consulDatacenter),
        ttlSeconds: config.dnsTtlSeconds,
        preferredTag: config.dnsPreferredTag,
        onFault,
        onWarning,
      });
    }
  } catch (error) {
    await close();
    throw error;
  }
  return {
    ...(http !== undefined && { httpUrl: http.url }),
    ...(consul !== undefined && { consulUrl: consul.url }),
    ...(dns !== undefined && { dnsAddress: dns.address }),
    async reload(next) {
      if (http === undefined && consul === undefined) return;
      const settings = { names: next.httpNames, ...(await readHttpSecrets(next)) };
      for (const server of [http, consul]) server?.reload(settings);
    },
    close,
  };
}
