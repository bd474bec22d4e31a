/**
 * Finds addresses to listen on that this machine does not have. A start fails with them here. They are
 * still no faults of a configuration, which may be meant for another machine.
 */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { isIPv6 } from "node:net";
import { type AgentConfig, defaultAgentConfig, NetworkError, resolveNetwork } from "@x/agent";
import type { ExaminedConfig } from "@x/agent/internal";

/** The errors of `bind` that are about the address. Source: bind(2), ipv6(7). */
const NON_LOCAL_ERROR_CODES = new Set(["EADDRNOTAVAIL", "EAFNOSUPPORT", "EINVAL", "ENODEV"]);

/**
 * @param faults - found so far. An address that has one gets no warning.
 * @returns a warning for each, with the flag, or the key and file, of its value.
 */
export async function nonLocalAddressWarnings(
  { config, origin }: ExaminedConfig,
  faults: readonly string[],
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
    const [text, place] = [config[field].trim(), origin(field)];
    if (text === defaultAgentConfig[field] || faults.some((fault) => fault.endsWith(place)))
      continue;
    if (await isBindable(text)) continue;
    warnings.push(
      `Warning: '${text}' is not an address of this machine, so the agent would not start here${place}`,
    );
  }
  return warnings;
}

/** Asks the system, which also knows whether it lets programs use addresses that it does not have. */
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
    // Any free port, since the agent may have its own.
    socket.bind(0, address);
    await listening;
    return true;
  } catch (error) {
    return !NON_LOCAL_ERROR_CODES.has((error as NodeJS.ErrnoException).code ?? "");
  } finally {
    socket.close();
  }
}
