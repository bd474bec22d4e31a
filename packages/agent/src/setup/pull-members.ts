/** Reads a seed's member list with a push/pull that pushes nothing, and so changes no member list. */
import { addressText, type Endpoint, endpointText } from "@x/support";
import { WireState } from "@x/swim/wire";
import type { AgentConfig } from "../config/agent-config.ts";
import type { Invitation } from "./invitation.ts";
import type { SeedResponses } from "./ping-seeds.ts";
import { seedExchange, SEEDS_TIMEOUT_MS } from "./seed-exchange.ts";

const PULL = { kind: "push-pull", isJoin: false, nodes: [], userState: new Uint8Array() } as const;

/**
 * Returns the advertised addresses of the alive members, from the first accepting seed that sends
 * its list. The result is empty if no seed does.
 */
export async function pullMembers(
  invitation: Invitation,
  config: Pick<AgentConfig, "encryptVerifyIncoming">,
  { accepting, endpoints }: SeedResponses,
): Promise<readonly Endpoint[]> {
  const send = seedExchange(invitation, config, SEEDS_TIMEOUT_MS);
  for (const seed of endpoints.filter((each) => accepting.includes(endpointText(each)))) {
    const reply = await send(seed, PULL);
    if (reply?.kind !== "push-pull") continue;
    return reply.nodes
      .filter(({ state }) => state === WireState.alive)
      .map(({ address, port }) => ({ address: addressText(address), port }));
  }
  return [];
}
