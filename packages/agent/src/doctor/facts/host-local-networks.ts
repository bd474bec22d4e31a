/**
 * Well-known address ranges that are local to one host, so other machines usually cannot reach
 * them.
 */

const HOST_LOCAL_NETWORKS: readonly (readonly [name: string, addresses: RegExp])[] = [
  ["the loopback network", /^(?:127\.|::1$)/],
  ["Docker's default bridge network", /^172\.17\./],
  ["a link-local network", /^(?:169\.254\.|fe80:)/],
  ["a virtual machine's NAT network", /^10\.0\.2\./],
  ["libvirt's default network", /^192\.168\.122\./],
];

/** Returns the name of the host-local network that contains the address, if any. */
export function hostLocalNetworkOf(address: string): string | undefined {
  return HOST_LOCAL_NETWORKS.find(([, addresses]) => addresses.test(address))?.[0];
}

/**
 * Whether the address is a loopback, Docker bridge or link-local address. Any machine can have such
 * an address, so it does not prove that the machine has connectivity in that IP family.
 */
export function isOnEveryMachine(address: string): boolean {
  // The virtual machine NAT and libvirt ranges are excluded, because real networks use them too.
  return HOST_LOCAL_NETWORKS.slice(0, 3).some(([, addresses]) => addresses.test(address));
}
