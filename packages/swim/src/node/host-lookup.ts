/**
 * Looks up host names with the system's resolver.
 *
 * IPv4 addresses come first, as in the reference. In the usual `/etc/hosts`, `localhost` is both `::1` and
 * `127.0.0.1`, and most services listen only on the second.
 */
import { lookup } from "node:dns/promises";
import { isIPv4 } from "node:net";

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

/**
 * Whether a text only looks like an IPv4 address.
 *
 * The C library reads such text in its own way: `010.001.002.003` becomes 8.1.2.3 (octal), and
 * `10.1.2` becomes 10.1.0.2. A typing error would then lead to another machine.
 *
 * @internal
 * @example
 * isMalformedIpv4("10.1.2"); // => true
 * isMalformedIpv4("10.1.0.2"); // => false
 */
export function isMalformedIpv4(host: string): boolean {
  return IPV4_LOOKALIKE.test(host) && !isIPv4(host);
}

/** One to four numbers. A name of more than ten digits, as containers have, is no address. */
const IPV4_LOOKALIKE = /^(?:0x[\da-f]+|\d{1,10})(?:\.(?:0x[\da-f]+|\d+)){0,3}\.?$/i;
