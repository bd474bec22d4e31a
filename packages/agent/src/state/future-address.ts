/** The address that a member will announce. Its checks need it before the member has started. */
import { SwimError } from "@x/swim";
import { advertisedAddress } from "@x/swim/node";
import type { AgentNetwork } from "../config/agent-network.ts";

export function futureAddress({ bind, advertise }: AgentNetwork): string {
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
