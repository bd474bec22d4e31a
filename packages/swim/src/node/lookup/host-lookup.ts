/**
 * Looks up host names with the system's resolver.
 *
 * IPv4 addresses come first, as in the reference. In the usual `/etc/hosts`, `localhost` is both `::1` and
 * `127.0.0.1`, and most services listen only on the second.
 */
import { lookup } from "node:dns/promises";
import { isIPv4 } from "node:net";
import { isMalformedIpv4 } from "../../address.ts";

/**
 * @internal
 * @returns every address of the name, IPv4 before IPv6, otherwise in the resolver's order.
 * @throws the system's error if it does not know the name, and for text that only looks like an
 *   IPv4 address (`isMalformedIpv4`).
 */
export async function lookupHost(hostName: string): Promise<string[]> {
  if (isMalformedIpv4(hostName)) {
    const message = `no such host: ${malformedIpv4Advice}`;
    throw Object.assign(new Error(message), { code: "ENOTFOUND" });
  }
  const answers = await lookup(hostName, { all: true });
  return ipv4First(answers.map(({ address }) => address));
}

/** Sorts IPv4 addresses before IPv6 addresses, and keeps the order otherwise. */
export function ipv4First(addresses: readonly string[]): string[] {
  return [...addresses.filter(isIPv4), ...addresses.filter((address) => !isIPv4(address))];
}

/** What to do about `isMalformedIpv4`. @internal */
export const malformedIpv4Advice =
  "an IPv4 address has four decimal numbers without leading zeros, such as 10.1.0.2";
