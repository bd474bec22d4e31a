/** Where a check finds an instance whose entry names no host. */
import { isIPv6 } from "node:net";
import { networkInterfaces } from "node:os";
import { joinHostPort } from "@x/swim/address";
import type { CheckDefinition } from "../definitions/check-definition.ts";

/**
 * The address that others use, so that a service that listens only at loopback fails its check. If
 * that is not on this machine, as behind NAT, it is loopback.
 *
 * @param advertised - the member's IP address.
 */
export function ownAddress(advertised: string): string {
  if (advertised.startsWith("127.") || isOnThisMachine(advertised)) return advertised;
  return isIPv6(advertised) ? "::1" : "127.0.0.1";
}

function isOnThisMachine(wanted: string): boolean {
  const plain = (address: string): string => (isIPv6(address) ? urlHost(address) : address);
  try {
    return Object.values(networkInterfaces())
      .flatMap((addresses) => addresses ?? [])
      .some(({ address }) => plain(address) === plain(wanted));
  } catch {
    // The system gives no list in some sandboxes, or without a free descriptor. This is the usual case.
    return true;
  }
}

/** One IPv6 address has many spellings, of which a URL keeps one. */
function urlHost(address: string): string {
  return new URL(`http://[${address}]`).hostname;
}

/** The check, with the instance's host and port where it names none. */
export function atAddress(check: CheckDefinition, host: string, port = 0): CheckDefinition {
  switch (check.kind) {
    case "tcp":
      return check.host === "" ? { ...check, host } : check;
    case "http":
      if (!check.url.startsWith("/")) return check;
      return { ...check, url: `http://${joinHostPort(host, port)}${check.url}` };
    case "script":
    case "ttl":
      return check;
  }
}
