/**
 * The gateway inside the agent: HTTP, metrics and DNS for programs that do not use RPC.
 *
 * The program calls this only when an address is configured, so that an agent without a gateway
 * does not load it.
 */
import type { Agent, AgentLog, CompleteAgentConfig, Metrics } from "@x/agent";
import {
  type HttpServer,
  type DnsServer,
  LocalAgent,
  parseListenAddress,
  startDnsServer,
  startHttpServer,
} from "@x/gateway";

// The commands that run a gateway for an agent load everything from this bundle.
export * from "@x/gateway";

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
  close(): Promise<void>;
}

/**
 * Starts the configured parts of the gateway.
 *
 * @throws {RangeError} for an invalid address, or one that others can reach without a token.
 * @throws the system's error if an address cannot be used.
 */
export async function startGateway(parts: GatewayParts): Promise<RunningGateway> {
  const { config, log, authKey } = parts;
  const agent = new LocalAgent(parts);
  const onFault = (text: string): void => log.log("ERR", "agent", text);
  let http: HttpServer | undefined;
  let dns: DnsServer | undefined;
  const close = async (): Promise<void> => {
    await agent.close();
    await Promise.all([http?.close(), dns?.close()]);
  };
  try {
    if (config.httpAddress !== "") {
      http = await startHttpServer({
        agent,
        listen: parseListenAddress(config.httpAddress, 8373),
        token: authKey,
        names: config.httpNames,
        onFault,
      });
    }
    if (config.dnsAddress !== "") {
      dns = await startDnsServer({
        agent,
        listen: parseListenAddress(config.dnsAddress, 8653),
        domain: config.dnsDomain,
        ttlSeconds: config.dnsTtlSeconds,
        onFault,
      });
    }
  } catch (error) {
    await close();
    throw error;
  }
  return { ...(http !== undefined && { httpUrl: http.url }), close };
}
