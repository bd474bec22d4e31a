/**
 * Well-known address ranges that are local to one host, so other machines usually cannot reach
 * them.
 */

const HOST_LOCAL_NETWORKS: readonly (readonly [name: string, addresses: RegExp])[] = [
  ["the loopback network", /^(?:127\.|::1$)/],
  ["Docker's default bridge network", /^172\.17\./],
  ["a link-local network", /^(?:169\.254\.|fe80:)/],
  // Match only the default guest addresses, because 10.0.2.0/24 is also a common cloud subnet.
  ["a virtual machine's NAT network", /^10\.0\.2\.(?:15|100)$/],
  ["libvirt's default network", /^192\.168\.122\./],
];

/**
 * If the address is in a range that other machines usually cannot reach, returns a description of
 * that range, such as "the loopback network".
 */
export function hostLocalNetworkOf(address: string): string | undefined {
  return HOST_LOCAL_NETWORKS.find(([, addresses]) => addresses.test(address))?.[0];
}

/**
 * Whether the address is a loopback, Docker bridge or link-local address. Even a machine without a
 * network can have these, so they are no evidence of working IPv4 or IPv6 connectivity.
 */
export function isOnEveryMachine(address: string): boolean {
  // Check only the first three ranges. The other two (virtual machine NAT and libvirt) are also
  // used by real networks.
  return HOST_LOCAL_NETWORKS.slice(0, 3).some(([, addresses]) => addresses.test(address));
}
