/** Where a check finds an instance whose entry names no host. */
import { isIPv6 } from "node:net";
import { networkInterfaces } from "node:os";
import { SwimError } from "@x/swim";
import { advertisedAddress } from "@x/swim/internal";
import type { AgentNetwork } from "../../config/agent-network.ts";

/**
 * The address that others use, so that a service that listens only at loopback fails its check. If
 * that is not on this machine, as behind NAT, it is loopback.
 *
 * @param advertised - the member's IP address.
 */
export function ownAddress(advertised: string): string {
  if (advertised.startsWith("127.") || isOnThisMachine(advertised)) return advertised;
  return isIPv6(advertised) ? "::1" : "127.0.0.1";
}

function isOnThisMachine(wanted: string): boolean {
  const plain = (address: string): string => (isIPv6(address) ? urlHost(address) : address);
  try {
    return Object.values(networkInterfaces())
      .flatMap((addresses) => addresses ?? [])
      .some(({ address }) => plain(address) === plain(wanted));
  } catch {
    // The system gives no list in some sandboxes, or without a free descriptor. This is the usual case.
    return true;
  }
}

/** One IPv6 address has many spellings, of which a URL keeps one. */
function urlHost(address: string): string {
  return new URL(`http://[${address}]`).hostname;
}

/** The address that a member will announce. Its checks need it before the member has started. */
export function predictAdvertiseAddress({ bind, advertise }: AgentNetwork): string {
  try {
    return advertisedAddress({
      bindAddress: bind.address,
      boundPort: bind.port,
      advertiseAddress: advertise?.address ?? "",
      // Without encryption a public address is refused later, by the start of the member.
      isEncrypted: true,
    }).address;
  } catch (error) {
    if (!(error instanceof SwimError)) throw error;
    // The start of the member fails for the same reason, and explains it.
    return "127.0.0.1";
  }
}
