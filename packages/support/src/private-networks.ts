/** The addresses that the internet cannot send from. Source: RFC 6890. */
import { NetworkList } from "./cidr-allowlist.ts";
import { addressBytes } from "./ip.ts";

/**
 * Loopback, link-local, private, shared, benchmarking, reserved and unique local addresses, and two
 * ranges that sandboxes assign to real interfaces: 192.0.0.0/24 and 192.0.2.0/24. The other
 * documentation ranges count as public, so that tests can imitate the internet.
 */
const PRIVATE_NETWORKS = `
  127.0.0.0/8 10.0.0.0/8 172.16.0.0/12 192.168.0.0/16 100.64.0.0/10 169.254.0.0/16 198.18.0.0/15
  240.0.0.0/4 192.0.0.0/24 192.0.2.0/24 ::1/128 fe80::/10 fc00::/7`;

/**
 * Returns a test for whether an IP address is private or in one of the `others`.
 *
 * @internal
 * @param others - networks in CIDR notation.
 */
export function privateAddressTest(others: readonly string[] = []): (address: string) => boolean {
  const networks = new NetworkList([...PRIVATE_NETWORKS.trim().split(/\s+/), ...others]);
  return (address) => networks.allows(addressBytes(address));
}
