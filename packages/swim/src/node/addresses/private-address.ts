/**
 * Finds an address of this machine that other machines can reach: a private one, or else a public one.
 *
 * Source: behaviour specification §17; RFC 6890 for what counts as private.
 */
import { readFileSync } from "node:fs";
import { BlockList, isIPv4 } from "node:net";
import { networkInterfaces } from "node:os";
import { isLinkLocal, isLoopback } from "../../address.ts";
import { addressText } from "../../wire/ip.ts";

/** One address of one interface of this machine. @internal */
export interface InterfaceAddress {
  readonly interfaceName: string;
  readonly address: string;
  /** The length of the network's prefix. */
  readonly prefixBits: number;
}

/**
 * The special-purpose networks of RFC 6890 that routers forward within a private network: shared address
 * space, private use, benchmarking, and unique local addresses. Routers do not forward the others, such as
 * loopback and link-local.
 */
const FORWARDED_PRIVATE_NETWORKS: readonly (readonly [string, number, "ipv4" | "ipv6"])[] = [
  ["10.0.0.0", 8, "ipv4"],
  ["100.64.0.0", 10, "ipv4"],
  ["172.16.0.0", 12, "ipv4"],
  ["192.168.0.0", 16, "ipv4"],
  ["198.18.0.0", 15, "ipv4"],
  ["fc00::", 7, "ipv6"],
];

function privateNetworks(): BlockList {
  const networks = new BlockList();
  for (const [network, prefixBits, family] of FORWARDED_PRIVATE_NETWORKS) {
    networks.addSubnet(network, prefixBits, family);
  }
  return networks;
}

/**
 * Prefers the interface of the default route, then IPv4, then the larger network. So the single address of
 * a VPN (`/32`) does not come before the machine's own network. The library of the reference has the same
 * order.
 *
 * @returns `undefined` if the machine has no private address.
 */
export function choosePrivateAddress(
  addresses: readonly InterfaceAddress[],
  defaultInterface: string | undefined,
): string | undefined {
  const networks = privateNetworks();
  const candidates = addresses.filter(({ address }) =>
    networks.check(address, isIPv4(address) ? "ipv4" : "ipv6"),
  );
  return best(candidates, defaultInterface);
}

/**
 * Prefers the same as `choosePrivateAddress`, among the addresses that routers forward.
 *
 * @param temporary - IPv6 addresses that expire within days. They are taken only if there is no other.
 * @returns `undefined` if the machine has only loopback and link-local addresses.
 */
export function choosePublicAddress(
  addresses: readonly InterfaceAddress[],
  defaultInterface: string | undefined,
  temporary: ReadonlySet<string> = temporaryAddresses(),
): string | undefined {
  const routed = addresses.filter(({ address }) => !isLoopback(address) && !isLinkLocal(address));
  const lasting = routed.filter(({ address }) => !temporary.has(address));
  return best(lasting.length > 0 ? lasting : routed, defaultInterface);
}

function best(
  candidates: InterfaceAddress[],
  defaultInterface: string | undefined,
): string | undefined {
  const rank = (candidate: InterfaceAddress): readonly number[] => [
    candidate.interfaceName === defaultInterface ? 0 : 1,
    isIPv4(candidate.address) ? 0 : 1,
    candidate.prefixBits,
  ];
  return candidates.sort((first, second) => compareRanks(rank(first), rank(second)))[0]?.address;
}

/** Every address of every interface that is up. */
export function machineAddresses(): InterfaceAddress[] {
  return Object.entries(networkInterfaces()).flatMap(([interfaceName, addresses]) =>
    (addresses ?? []).map(({ address, cidr }) => ({
      interfaceName,
      address,
      prefixBits: Number(cidr?.split("/")[1] ?? 0),
    })),
  );
}

/** @returns the interface of the default route; `undefined` if the system does not say, as on Windows. */
export function defaultInterfaceName(): string | undefined {
  try {
    return SYSTEMS_WITH_ROUTE_COMMAND.has(process.platform)
      ? routeCommandInterface(runRouteCommand())
      : (defaultRouteInterface(readProcNetFile("route")) ??
          defaultIpv6RouteInterface(readProcNetFile("ipv6_route")));
  } catch {
    // Without an answer no interface is preferred.
    return undefined;
  }
}

const SYSTEMS_WITH_ROUTE_COMMAND: ReadonlySet<string> = new Set([
  "darwin",
  "freebsd",
  "netbsd",
  "openbsd",
]);
const ROUTE_COMMAND_TIMEOUT_MS = 2_000;

function runRouteCommand(): string {
  // Loaded only on systems that need it.
  const { execFileSync } = process.getBuiltinModule("node:child_process");
  return execFileSync("/sbin/route", ["-n", "get", "default"], {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "ignore"],
    timeout: ROUTE_COMMAND_TIMEOUT_MS,
  });
}

/** @param output - of `route -n get default` on macOS and BSD. */
export function routeCommandInterface(output: string): string | undefined {
  return /^\s*interface:\s*(\S+)\s*$/m.exec(output)?.[1];
}

/** @param routeTable - the text of `/proc/net/route`: interface, destination, gateway, … in hexadecimal. */
export function defaultRouteInterface(routeTable: string): string | undefined {
  for (const line of routeTable.split("\n").slice(1)) {
    const fields = line.trim().split(/\s+/);
    if (fields[1] === "00000000" && fields[7] === "00000000") return fields[0];
  }
  return undefined;
}

/** @param routeTable - the text of `/proc/net/ipv6_route`: destination, prefix length, …, interface. */
export function defaultIpv6RouteInterface(routeTable: string): string | undefined {
  // The kernel's entry for "unreachable" looks like a default route over `lo`.
  return /^0{32} 00 .* (?!lo$)(\S+)$/m.exec(routeTable)?.[1];
}

/** Source: `IFA_F_TEMPORARY` of Linux's `if_addr.h`. */
const TEMPORARY_FLAG = 0x01;

/** @param table - the text of `/proc/net/if_inet6`: address, index, prefix length, scope, flags, interface. */
export function temporaryAddresses(
  table: string = readProcNetFile("if_inet6"),
): ReadonlySet<string> {
  const rows = [...table.matchAll(/^([\da-f]{32})(?: \S+){3} ([\da-f]+) /gm)];
  return new Set(
    rows
      .filter(([, , flags = ""]) => (Number.parseInt(flags, 16) & TEMPORARY_FLAG) !== 0)
      .map(([, digits = ""]) => addressText(Buffer.from(digits, "hex"))),
  );
}

/** A table of Linux about the network; empty on other systems, or without IPv6. */
function readProcNetFile(name: string): string {
  try {
    return readFileSync(`/proc/net/${name}`, "utf8");
  } catch {
    // Without it no address is preferred.
    return "";
  }
}

function compareRanks(first: readonly number[], second: readonly number[]): number {
  const index = first.findIndex((value, position) => value !== second[position]);
  return index === -1 ? 0 : (first[index] ?? 0) - (second[index] ?? 0);
}
