/** Looks up the network interface that a setting names. */
import { networkInterfaces } from "node:os";
import { configuredAddresses } from "@x/swim/node/internal";

/** Lists an interface's addresses, even if its link is down or has no carrier. */
export function interfaceAddresses(name: string): readonly string[] {
  const active = networkInterfaces();
  const found = Object.hasOwn(active, name)
    ? (active[name] ?? [])
    : configuredAddresses().filter(({ interfaceName }) => interfaceName === name);
  return found.map(({ address }) => address);
}
