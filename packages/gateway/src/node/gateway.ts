/**
 * The gateway inside the agent: HTTP, metrics and DNS for programs that do not use RPC.
 *
 * A node loads this only when an address is configured, so that an agent without a gateway
 * starts sooner.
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

// The commands that run a gateway for an agent load everything from this bundle.
export * from "../index.ts";

const DEFAULT_PORTS = { httpAddress: 8373, dnsAddress: 8653, consulAddress: 8500 } as const;

/** A setting with an address of the gateway. */
export type GatewayField = keyof typeof DEFAULT_PORTS;

/** The parts of a running agent that the gateway uses. */
export interface GatewayParts {
  readonly agent: Agent;
  readonly config: CompleteAgentConfig;
  readonly log: AgentLog;
  readonly metrics: Metrics;
  /** The RPC token, which HTTP clients must send too; empty = none. */
  readonly authKey: string;
  /** The token for services; empty = none. */
  readonly servicesToken: string;
}

/** A running gateway. */
export interface RunningGateway {
  /** The address of the HTTP API; absent if it is off. */
  readonly httpUrl?: string;
  /** The address for tools that read Consul; absent if it is off. */
  readonly consulUrl?: string;
  /** The address of the DNS server; absent if it is off. */
  readonly dnsAddress?: string;
  /**
   * Applies the names, the read token and the certificate of the HTTP servers, and reads their files.
   *
   * @throws the fault, with the text for the operator. Then nothing has changed.
   */
  reload(config: CompleteAgentConfig): Promise<void>;
  close(): Promise<void>;
}

/** @throws {RangeError} if the setting is no address. */
export function gatewayAddress(config: CompleteAgentConfig, field: GatewayField): ListenAddress {
  return parseListenAddress(config[field], DEFAULT_PORTS[field]);
}

/**
 * Checks of the gateway's settings, each by itself so that one fault hides no other. They start
 * nothing, and throw the fault with the text for the operator.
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
  // The path of a file that is not read stands for the token in it. `httpFiles` reports a fault of
  // the read token's file, and only the start reads that of the RPC token.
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
 * Starts the configured parts of the gateway.
 *
 * @throws {RangeError} for an invalid address, or one that others can reach without a token.
 * @throws an error that names the file or address which cannot be used.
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
