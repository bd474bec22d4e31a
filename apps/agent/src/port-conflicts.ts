/** Finds two listeners of one agent that want the same port. Each of them listens on TCP. */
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

/** @returns a fault for each listener whose port an earlier one has taken. */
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
    const place = origin(later.field) || origin(first.field);
    return [`${keys} both use port ${later.port}: change one of the ports${place}`];
  });
}

/** @returns nothing if it is off, has a port that the system chooses, or has a fault of its own. */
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
  // Only the member's own wildcard of IPv4 listens on IPv6 too.
  if (address === "0.0.0.0") return field === "bind" || isIPv4(other);
  return address === "::" || address === other;
}
