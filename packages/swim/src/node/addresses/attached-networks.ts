/** The addresses of this machine, and the networks that it reaches without a router. */
import { BlockList } from "node:net";
import { networkInterfaces } from "node:os";
import { isLoopback, withoutZone } from "../../address.ts";

/** Interfaces may change, but reading them for each packet would cost more than the answer. */
const CACHE_TTL_MS = 1_000;

/** Tells a server whether a sender is near. It reads the interfaces again from time to time. */
export class AttachedNetworks {
  #addresses: readonly string[] = [];
  #networks = new BlockList();
  #readMs = Number.NEGATIVE_INFINITY;

  /** Reads the interfaces now. A link-local address has its interface after a `%`. */
  readAddresses(): readonly string[] {
    this.#read();
    return this.#addresses;
  }

  /** Whether an IP address is this machine, or on one of its networks. */
  has(address: string): boolean {
    if (isLoopback(address)) return true;
    if (performance.now() - this.#readMs > CACHE_TTL_MS) this.#read();
    return this.#networks.check(withoutZone(address), address.includes(":") ? "ipv6" : "ipv4");
  }

  #read(): void {
    this.#readMs = performance.now();
    let interfaces: ReturnType<typeof networkInterfaces>;
    try {
      interfaces = networkInterfaces();
    } catch {
      // Without a free file descriptor, the last reading is the best there is.
      return;
    }
    const entries = Object.entries(interfaces).flatMap(([name, all = []]) =>
      all.map((entry) => ({ ...entry, name })),
    );
    this.#addresses = entries.map(({ address, scopeid, name }) =>
      scopeid ? `${address}%${process.platform === "win32" ? scopeid : name}` : address,
    );
    this.#networks = new BlockList();
    for (const { address, cidr, family } of entries) {
      const prefixLength = Number(cidr?.split("/")[1]);
      if (!(prefixLength > 0)) continue;
      this.#networks.addSubnet(address, prefixLength, family === "IPv6" ? "ipv6" : "ipv4");
    }
  }
}
