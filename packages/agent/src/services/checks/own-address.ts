/** Where a check finds a service whose entry names no host. */
import { isIPv6 } from "node:net";
import { networkInterfaces } from "node:os";
import { joinHostPort } from "../../go-text/host-port.ts";
import type { DeclaredService } from "./declared-service.ts";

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

/** The service, with `host` in its check if that names none. */
export function atAddress(service: DeclaredService, host: string): DeclaredService {
  const { port, check } = service;
  if (check === undefined) return service;
  let { probe } = check;
  if (probe.kind === "tcp" && probe.host === "") probe = { ...probe, host };
  if (probe.kind === "http" && probe.url.startsWith("/")) {
    probe = { ...probe, url: `http://${joinHostPort(host, port)}${probe.url}` };
  }
  return { ...service, check: { ...check, probe } };
}
