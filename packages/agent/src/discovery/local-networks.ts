/**
 * Knows which addresses belong to a network of this machine. mDNS ignores all others.
 *
 * Source: RFC 6762 §11.
 */
import { BlockList, isIPv6 } from "node:net";
import { networkInterfaces } from "node:os";

/** Interfaces may change, but reading them for each packet would cost more than the answer. */
const REFRESH_MS = 5_000;

/** The networks of all interfaces, read again from time to time. */
export class LocalNetworks {
  readonly #nowMs: () => number;
  #networks = new BlockList();
  #readMs = -Infinity;

  /** @param nowMs - monotonic milliseconds. */
  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** @param address - IPv4 or IPv6; a zone may follow `%`. */
  includes(address: string): boolean {
    const nowMs = this.#nowMs();
    if (nowMs - this.#readMs >= REFRESH_MS) {
      this.#readMs = nowMs;
      try {
        this.#networks = readNetworks();
      } catch {
        // There is no free file descriptor. The networks that were read last are still the best guess.
      }
    }
    const plain = address.split("%", 1)[0] ?? "";
    return this.#networks.check(plain, isIPv6(plain) ? "ipv6" : "ipv4");
  }
}

function readNetworks(): BlockList {
  const networks = new BlockList();
  // Link-local addresses are always local, even if this machine has none.
  networks.addSubnet("169.254.0.0", 16, "ipv4");
  networks.addSubnet("fe80::", 10, "ipv6");
  for (const { cidr, family } of Object.values(networkInterfaces()).flatMap((all) => all ?? [])) {
    const [network, bits] = cidr?.split("/") ?? [];
    if (network === undefined || bits === undefined) continue;
    networks.addSubnet(network, Number(bits), family === "IPv6" ? "ipv6" : "ipv4");
  }
  return networks;
}
