/** Detects listeners of one agent that are configured to use the same TCP port. */
import { isIPv4 } from "node:net";
import {
  type CompleteAgentConfig,
  defaultAgentConfig,
  NetworkError,
  type ResolvedAddress,
  resolveNetwork,
} from "@x/agent";
import type { ExaminedConfig } from "@x/agent/internal";
import { joinHostPort } from "@x/agent/formats";
import { loadGateway } from "@x/gateway/node/internal";

const KEYS = {
  bind: "bind",
  rpcAddress: "rpc_addr",
  httpAddress: "http_addr",
  dnsAddress: "dns_addr",
  consulAddress: "consul_addr",
} as const;

type Field = keyof typeof KEYS;

interface Listener extends ResolvedAddress {
  readonly field: Field;
}

/** Returns an error message for each listener that conflicts with an earlier listener. */
export async function findPortConflicts({
  config,
  origin,
}: ExaminedConfig): Promise<readonly string[]> {
  const fields = Object.keys(KEYS) as Field[];
  const listeners = (await Promise.all(fields.map((field) => listenerOf(config, field)))).flat();
  return listeners.flatMap((later, index) => {
    const first = listeners.slice(0, index).find((each) => isConflict(each, later));
    if (first === undefined) return [];
    const keys = `${KEYS[first.field]} and ${KEYS[later.field]}`;
    const source = origin(later.field) || origin(first.field);
    return [`${keys} both use port ${later.port}: change one of the ports${source}`];
  });
}

/**
 * Resolves the address of a listener. Returns an empty array if the listener is disabled, uses an
 * ephemeral port or has an invalid address.
 */
async function listenerOf(config: CompleteAgentConfig, field: Field): Promise<Listener[]> {
  const isOff =
    field === "rpcAddress"
      ? config.disableRpc || config.rpcAddress.startsWith("unix:")
      : config[field] === "";
  if (isOff) return [];
  try {
    let bind = config[field];
    if (field !== "bind" && field !== "rpcAddress") {
      const { host, port } = (await loadGateway()).gatewayAddress(config, field);
      bind = joinHostPort(host, port);
    }
    const interfaceName = field === "bind" ? config.interfaceName : "";
    const { bind: found } = await resolveNetwork({ ...defaultAgentConfig, bind, interfaceName });
    return found.port === 0 ? [] : [{ ...found, field }];
  } catch (error) {
    if (error instanceof NetworkError || error instanceof RangeError) return [];
    throw error;
  }
}

function isConflict(a: Listener, b: Listener): boolean {
  return a.port === b.port && (covers(a, b.address) || covers(b, a.address));
}

function covers({ address, field }: Listener, other: string): boolean {
  // On 0.0.0.0, the gossip listener (`bind`) occupies its port on all IPv4 and IPv6 addresses. The
  // other listeners occupy theirs only on IPv4 addresses.
  if (address === "0.0.0.0") return field === "bind" || isIPv4(other);
  return address === "::" || address === other;
}
