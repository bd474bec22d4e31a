/**
 * The startup steps that set up syslog, metrics, addresses and the gateway.
 *
 * Source: agent specification §2 (error messages).
 */
import { hostname } from "node:os";
import {
  type AgentConfig,
  AgentError,
  type AgentLog,
  type AgentNetwork,
  Metrics,
  NetworkError,
  openStatsd,
  openStatsite,
  openSyslog,
  resolveNetwork,
} from "@x/agent";
import { messageOf } from "@x/support";

/** An unusable setting. The message is shown to the operator verbatim. */
export class SettingError extends AgentError {
  constructor(message: string, field: keyof AgentConfig | undefined) {
    super("setup-failed", message, { field });
  }
}

/**
 * Sends the log to syslog as well, if syslog is enabled.
 *
 * @throws {SettingError} if syslog is enabled but not available.
 */
export async function addSyslog(config: AgentConfig, log: AgentLog): Promise<void> {
  if (!config.enableSyslog) return;
  try {
    log.addSink(await openSyslog(config.syslogFacility));
  } catch (error) {
    throw new SettingError(`Syslog setup failed: ${messageOf(error)}`, "enableSyslog");
  }
}

/**
 * Creates the metrics registry, with the configured statsite and statsd sinks.
 *
 * @throws {SettingError} if a sink's address is invalid.
 */
export function openMetrics(config: AgentConfig, log: AgentLog): Metrics {
  const onFault = (text: string): void => log.log("WARN", "agent", text);
  const hasDaemon = config.statsiteAddress !== "" || config.statsdAddress !== "";
  // Only statsd and statsite need the host name, and reading it costs 0.5 ms at startup in Bun.
  const metrics = new Metrics(() => Date.now(), hasDaemon ? hostname() : "");
  for (const [name, field, open] of [
    ["statsite", "statsiteAddress", openStatsite],
    ["statsd", "statsdAddress", openStatsd],
  ] as const) {
    if (config[field] === "") continue;
    try {
      metrics.addSink(open(config[field], { onFault }));
    } catch (error) {
      metrics.close();
      const text = `Failed to start ${name} sink. Got: ${messageOf(error)}`;
      throw new SettingError(text, field);
    }
  }
  return metrics;
}

/**
 * Resolves the agent's network addresses from its settings.
 *
 * @throws {SettingError} if an address cannot be resolved.
 */
export async function openNetwork(config: AgentConfig): Promise<AgentNetwork> {
  try {
    return await resolveNetwork(config);
  } catch (error) {
    // Listing the network interfaces can fail too, for example without a free file descriptor.
    throw new SettingError(
      messageOf(error),
      error instanceof NetworkError ? error.field : undefined,
    );
  }
}

/** Wraps an error that keeps the gateway from starting. */
export function gatewayError(cause: unknown): AgentError {
  const text = `Error starting the gateway: ${messageOf(cause)}`;
  return new AgentError("listener-failed", text, { cause });
}
