/** The startup warning about an advertise address that only this machine's guests can reach. */
import { fallbackBridge } from "@x/swim/node/internal";
import type { AgentContext } from "./agent-parts.ts";

/** Warns if the agent advertises a bridge such as `docker0` because it found nothing better. */
export function warnOfBridgeAddress(advertised: string, { network, log }: AgentContext): void {
  const bridge = fallbackBridge(advertised, {
    bindAddress: network.bind.address,
    advertiseAddress: network.advertise?.address ?? "",
  });
  if (bridge === undefined) return;
  log.log(
    "WARN",
    "agent",
    `Advertising the address of the bridge ${bridge}, because no other private address was found. Other machines usually cannot reach it: set advertise to an address that your peers can reach`,
  );
}
