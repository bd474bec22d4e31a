/**
 * Detects the loopback interface, which differs between machines: macOS calls it `lo0`, and many
 * containers have no IPv6.
 */
import { networkInterfaces } from "node:os";

function interfaceWith(wanted: string): string | undefined {
  return Object.entries(networkInterfaces()).find(([, addresses]) =>
    addresses?.some(({ address }) => address === wanted),
  )?.[0];
}

/** Whether this machine has the address ::1. Use it to skip IPv6-specific tests. */
export const hasIpv6 = interfaceWith("::1") !== undefined;

/** The loopback interface. Its address is IPv6 where possible, because most other tests cover IPv4. */
export const loopback = {
  /** `lo` on Linux, `lo0` on macOS. */
  interfaceName: interfaceWith("127.0.0.1") ?? "lo",
  /** `::1`, or `127.0.0.1` on a machine without IPv6. */
  address: hasIpv6 ? "::1" : "127.0.0.1",
  /** The address as written before `:port`, with brackets for IPv6. */
  host: hasIpv6 ? "[::1]" : "127.0.0.1",
};
