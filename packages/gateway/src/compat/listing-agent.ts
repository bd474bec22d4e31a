/** Gives a list with a state to a `GatewayAgent` that a program has written, and that has only released calls. */
import { setTimeout as delay } from "node:timers/promises";
import { Catalogue } from "@x/services/internal";
import type { ClusterMember, GatewayAgent, KeptCatalogue } from "../agent/gateway-agent.ts";
import type { ListingAgent, ListReader } from "../agent/service-list.ts";
import { takeList } from "./member-lists.ts";

/** For agents without a catalogue of their own. The key is the same for every view of an agent. */
const STAND_INS = new WeakMap<GatewayAgent["events"], StandIn>();

interface StandIn {
  readonly catalogue: Catalogue<ClusterMember>;
  isTrusted: boolean;
}

/** For a server. Our own agents stay as they are. */
export function listingAgent(agent: GatewayAgent): ListingAgent {
  return withServiceList(agent, async (maxAgeMs) =>
    toReader((await agent.catalogue?.(maxAgeMs)) ?? (await standIn(agent, maxAgeMs)), agent),
  );
}

/** For files. An agent without a catalogue has no memory, so only `isReady` and `doubt` count. */
export function listingAgentForFiles(agent: GatewayAgent): ListingAgent {
  if (agent.catalogue !== undefined) return listingAgent(agent);
  return withServiceList(agent, async (maxAgeMs) => {
    const list = await agent.trusted?.(maxAgeMs);
    const catalogue = list?.catalogue ?? (await standIn(agent, maxAgeMs)).catalogue;
    const { isReady, doubt } = agent.link;
    return toReader({ catalogue, isTrusted: isReady && doubt === undefined }, agent);
  });
}

function withServiceList(
  agent: GatewayAgent,
  serviceList: ListingAgent["serviceList"],
): ListingAgent {
  if ("serviceList" in agent) return agent as ListingAgent;
  return new Proxy(agent as ListingAgent, {
    get(_, key) {
      const value: unknown = key === "serviceList" ? serviceList : Reflect.get(agent, key);
      return typeof value === "function" ? (value.bind(agent) as unknown) : value;
    },
  });
}

function toReader(kept: KeptCatalogue, agent: GatewayAgent): ListReader {
  return {
    catalogue: kept.catalogue,
    get state() {
      if (!kept.isTrusted) return "unknown";
      return agent.link.incomplete === undefined ? "complete" : "remembered";
    },
    isPending: !kept.isTrusted && kept.completing !== undefined,
    async whenFetched(limitMs) {
      const limit = limitMs < Infinity ? [delay(limitMs, undefined, { ref: false })] : [];
      await Promise.race([kept.starting, ...limit]);
    },
  };
}

async function standIn(agent: GatewayAgent, maxAgeMs: number | undefined): Promise<KeptCatalogue> {
  const kept = STAND_INS.get(agent.events) ?? { catalogue: new Catalogue(), isTrusted: false };
  STAND_INS.set(agent.events, kept);
  const { isReady } = agent.link;
  if (isReady || !kept.isTrusted) {
    const list = isReady ? await agent.trusted?.(maxAgeMs) : undefined;
    takeList(kept.catalogue, list ?? (await agent.members(maxAgeMs)));
    kept.isTrusted = isReady;
  }
  return kept;
}
