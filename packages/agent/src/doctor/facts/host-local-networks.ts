/** The usual addresses of networks that exist separately on every machine. */

const HOST_LOCAL_NETWORKS: readonly (readonly [name: string, addresses: RegExp])[] = [
  ["the loopback network", /^(?:127\.|::1$)/],
  ["Docker's default bridge network", /^172\.17\./],
  ["a link-local network", /^(?:169\.254\.|fe80:)/],
  ["a virtual machine's NAT network", /^10\.0\.2\./],
  ["libvirt's default network", /^192\.168\.122\./],
];

/** @returns the name of such a network, if the address is in one. */
export function hostLocalNetworkOf(address: string): string | undefined {
  return HOST_LOCAL_NETWORKS.find(([, addresses]) => addresses.test(address))?.[0];
}

/** Whether machines have such an address even without a network of its family. */
export function isOnEveryMachine(address: string): boolean {
  // The others are also used for real networks.
  return HOST_LOCAL_NETWORKS.slice(0, 3).some(([, addresses]) => addresses.test(address));
}
