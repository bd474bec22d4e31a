/**
 * Detects the loopback interface, which differs between machines: macOS calls it `lo0`, and many
 * containers have no IPv6.
 */
import { networkInterfaces } from "node:os";

function interfaceWith(wanted) {
  return Object.entries(networkInterfaces()).find(([, addresses]) =>
    addresses?.some(({ address }) => address === wanted),
  )?.[0];
}

export const hasIpv6 = interfaceWith("::1") !== undefined;

export const loopback = {
  interfaceName: interfaceWith("127.0.0.1") ?? "lo",
  address: hasIpv6 ? "::1" : "127.0.0.1",
  host: hasIpv6 ? "[::1]" : "127.0.0.1",
};
