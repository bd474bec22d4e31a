/**
 * Detects listen addresses that do not belong to this machine. Such an address would prevent the
 * agent from starting here. It is nevertheless only a warning, because the configuration may be
 * meant for another machine.
 */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { isIPv6 } from "node:net";
import { type AgentConfig, defaultAgentConfig, NetworkError, resolveNetwork } from "@x/agent";
import type { ExaminedConfig } from "@x/agent/internal";

/**
 * The error codes from binding a socket that mean that this machine cannot listen on the address.
 *
 * Source: bind(2), ipv6(7).
 */
const NON_LOCAL_ERROR_CODES = new Set(["EADDRNOTAVAIL", "EAFNOSUPPORT", "EINVAL", "ENODEV"]);

/**
 * Returns a warning for each non-local listen address, saying where the address was set.
 *
 * @param errors - the errors found so far. Addresses that already have an error are skipped.
 */
export async function nonLocalAddressWarnings(
  { config, origin }: ExaminedConfig,
  errors: readonly string[],
): Promise<readonly string[]> {
  const hasRpcPort = !config.disableRpc && !config.rpcAddress.startsWith("unix:");
  const fields = [
    "bind",
    ...(hasRpcPort ? (["rpcAddress"] as const) : []),
    "httpAddress",
    "dnsAddress",
    "consulAddress",
  ] as const satisfies readonly (keyof AgentConfig)[];
  const warnings: string[] = [];
  for (const field of fields) {
    const [text, source] = [config[field].trim(), origin(field)];
    if (text === defaultAgentConfig[field] || errors.some((message) => message.endsWith(source)))
      continue;
    if (await isBindable(text)) continue;
    warnings.push(
      `Warning: '${text}' is not an address of this machine, so the agent would not start here${source}`,
    );
  }
  return warnings;
}

/**
 * Whether this machine can listen on the address. The test binds a real socket, because the system
 * may allow binding to an address that none of its interfaces has.
 */
async function isBindable(text: string): Promise<boolean> {
  let address: string;
  try {
    const bind = isIPv6(text) ? `[${text}]:0` : text;
    address = (await resolveNetwork({ ...defaultAgentConfig, bind })).bind.address;
  } catch (error) {
    if (!(error instanceof NetworkError)) throw error;
    return false;
  }
  const socket = createSocket(isIPv6(address) ? "udp6" : "udp4");
  try {
    const listening = once(socket, "listening");
    // Use an ephemeral port, because a running agent may hold the configured port.
    socket.bind(0, address);
    await listening;
    return true;
  } catch (error) {
    return !NON_LOCAL_ERROR_CODES.has((error as NodeJS.ErrnoException).code ?? "");
  } finally {
    socket.close();
  }
}
