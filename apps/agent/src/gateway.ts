/**
 * The gateway inside the agent: HTTP, metrics and DNS for programs that do not use RPC.
 *
 * The program calls this only when an address is configured, so that an agent without a gateway
 * does not load it.
 */
import type { Agent, AgentLog, CompleteAgentConfig, Metrics } from "@x/agent";
import {
  checkCertificateDates,
  checkHttpAccess,
  type DnsServer,
  type ListenAddress,
  LocalAgent,
  parseDnsDomain,
  parseListenAddress,
  readHttpSecrets,
  type ReloadableHttpServer,
  startDnsServer,
  startHttpServer,
} from "@x/gateway";

// The commands that run a gateway for an agent load everything from this bundle.
export * from "@x/gateway";

const HTTP_PORT = 8373;
const DNS_PORT = 8653;

/** The parts of a running agent that the gateway uses. */
export interface GatewayParts {
  readonly agent: Agent;
  readonly config: CompleteAgentConfig;
  readonly log: AgentLog;
  readonly metrics: Metrics;
  /** The RPC token, which HTTP clients must send too; empty = none. */
  readonly authKey: string;
}

/** A running gateway. */
export interface RunningGateway {
  /** The address of the HTTP API; absent if only DNS is configured. */
  readonly httpUrl?: string;
  /**
   * Applies the names, the read token and the certificate of the HTTP server, and reads their files.
   *
   * @throws the fault, with the text for the operator. Then nothing has changed.
   */
  reload(config: CompleteAgentConfig): Promise<void>;
  close(): Promise<void>;
}

/** @throws {RangeError} if the setting is no address. */
export function gatewayAddress(
  config: CompleteAgentConfig,
  field: "httpAddress" | "dnsAddress",
): ListenAddress {
  return parseListenAddress(config[field], field === "httpAddress" ? HTTP_PORT : DNS_PORT);
}

/**
 * Checks of the gateway's settings, each by itself so that one fault hides no other. They start
 * nothing, and throw the fault with the text for the operator.
 */
export const gatewayChecks: Readonly<
  Record<
    "httpFiles" | "httpAddress" | "dnsAddress" | "dnsDomain",
    (config: CompleteAgentConfig) => unknown
  >
> = {
  async httpFiles(config) {
    const { tls } = await readHttpSecrets(config);
    if (tls !== undefined) checkCertificateDates(tls);
  },
  async httpAddress(config) {
    const listen = gatewayAddress(config, "httpAddress");
    // The path of a file that is not read stands for the token in it. `httpFiles` reports a fault of
    // the read token's file, and only the start reads that of the RPC token.
    const { readToken } = await readHttpSecrets({
      ...config,
      httpCertFile: "",
      httpKeyFile: "",
    }).catch(() => ({ readToken: config.httpReadToken || config.httpReadTokenFile }));
    checkHttpAccess({ listen, token: config.rpcAuth || config.rpcAuthFile, readToken });
  },
  dnsAddress: (config) => gatewayAddress(config, "dnsAddress"),
  dnsDomain: ({ dnsDomain }) => parseDnsDomain(dnsDomain),
};

/**
 * Starts the configured parts of the gateway.
 *
 * @throws {RangeError} for an invalid address, or one that others can reach without a token.
 * @throws an error that names the file or address which cannot be used.
 */
export async function startGateway(parts: GatewayParts): Promise<RunningGateway> {
  const { config, log, authKey } = parts;
  const agent = new LocalAgent(parts);
  const onFault = (text: string): void => log.log("ERR", "agent", text);
  const onWarning = (text: string): void => log.log("WARN", "agent", text);
  let http: ReloadableHttpServer | undefined;
  let dns: DnsServer | undefined;
  const close = async (): Promise<void> => {
    await agent.close();
    await Promise.all([http?.close(), dns?.close()]);
  };
  try {
    if (config.httpAddress !== "") {
      http = await startHttpServer({
        agent,
        listen: gatewayAddress(config, "httpAddress"),
        token: authKey,
        ...(await readHttpSecrets(config)),
        isRpcPrivate: config.disableRpc || config.rpcAddress.startsWith("unix:"),
        names: config.httpNames,
        onFault,
        onWarning,
      });
    }
    if (config.dnsAddress !== "") {
      dns = await startDnsServer({
        agent,
        listen: gatewayAddress(config, "dnsAddress"),
        domain: config.dnsDomain,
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
    reload: async (next) =>
      http?.reload({ names: next.httpNames, ...(await readHttpSecrets(next)) }),
    close,
  };
}
