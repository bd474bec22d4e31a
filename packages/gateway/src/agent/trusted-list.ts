/** The catalogue and the list of members on which traffic may depend, for any `GatewayAgent`. */
import { setTimeout as delay } from "node:timers/promises";
import { RpcError } from "@x/agent/rpc-client";
import { Catalogue } from "@x/serf/services";
import type {
  ClusterCatalogue,
  ClusterMember,
  GatewayAgent,
  KeptCatalogue,
  TrustedList,
} from "./gateway-agent.ts";

/** How long a request waits for the documents of a gateway that starts, in milliseconds. */
const STARTING_MS = 500;

/** For agents without a catalogue of their own. The key is the same for every view of an agent. */
const STAND_INS = new WeakMap<GatewayAgent["events"], StandIn>();
/** The list that was last made of each catalogue. */
const LISTS = new WeakMap<ClusterCatalogue, TrustedList & { readonly revision: number }>();

interface StandIn {
  readonly catalogue: Catalogue<ClusterMember>;
  isTrusted: boolean;
}

/**
 * The catalogue of the current list, or of the last one that could be trusted while the agent is not
 * ready. It is always the same object for one agent, and changes by itself.
 *
 * @param maxAgeMs - how old the current list may be. Default: a few milliseconds.
 * @throws {RpcError} with the reason, if no list could be trusted so far.
 */
export async function trustedCatalogue(
  agent: GatewayAgent,
  maxAgeMs?: number,
): Promise<ClusterCatalogue> {
  return ifTrusted(await keptCatalogue(agent, maxAgeMs), agent);
}

/**
 * For views that no traffic follows: as `trustedCatalogue`, but until a list can be trusted it has
 * what the agent says.
 *
 * @throws {RpcError} if the agent has never answered.
 */
export async function currentCatalogue(agent: GatewayAgent): Promise<ClusterCatalogue> {
  const { catalogue, isTrusted } = await keptCatalogue(agent, undefined);
  // This call has the error of an agent that cannot be reached.
  if (!isTrusted) await agent.members();
  return catalogue;
}

/** As `trustedCatalogue`, but it waits until a gateway that starts has its documents. */
export async function trustedList(agent: GatewayAgent, maxAgeMs?: number): Promise<TrustedList> {
  return agent.trusted?.(maxAgeMs) ?? keptList(agent, maxAgeMs);
}

/** The default of `GatewayAgent.trusted`. @returns the same object as before if nothing has changed. */
export async function keptList(agent: GatewayAgent, maxAgeMs?: number): Promise<TrustedList> {
  const kept = await keptCatalogue(agent, maxAgeMs);
  await kept.starting;
  const catalogue = ifTrusted(kept, agent);
  const { revision, suspects } = catalogue;
  const last = LISTS.get(catalogue);
  if (last?.revision === revision && last.suspects === suspects) return last;
  const lastResort = catalogue.presumedAlive().map((member) => ({ ...member, status: "alive" }));
  const list = { members: catalogue.members(), suspects, lastResort, catalogue, revision };
  LISTS.set(catalogue, list);
  return list;
}

/** The catalogue of a list. One that a program has made by itself has only port tags. */
export function catalogueOf(list: readonly ClusterMember[] | TrustedList): ClusterCatalogue {
  if ("catalogue" in list && list.catalogue !== undefined) return list.catalogue;
  const catalogue = new Catalogue<ClusterMember>();
  takeList(catalogue, list);
  return catalogue;
}

function ifTrusted({ catalogue, isTrusted }: KeptCatalogue, agent: GatewayAgent): ClusterCatalogue {
  if (isTrusted) return catalogue;
  throw new RpcError("dial-failed", `No list of members can be trusted yet: ${agent.link.fault}`);
}

async function keptCatalogue(
  agent: GatewayAgent,
  maxAgeMs: number | undefined,
): Promise<KeptCatalogue> {
  const kept = await agent.catalogue?.(maxAgeMs);
  if (kept?.starting !== undefined) {
    await Promise.race([kept.starting, delay(STARTING_MS, undefined, { ref: false })]);
  }
  if (kept !== undefined) return kept;
  const standIn = STAND_INS.get(agent.events) ?? { catalogue: new Catalogue(), isTrusted: false };
  STAND_INS.set(agent.events, standIn);
  const { isReady } = agent.link;
  if (isReady || !standIn.isTrusted) {
    const list = isReady ? await agent.trusted?.(maxAgeMs) : undefined;
    takeList(standIn.catalogue, list ?? (await agent.members(maxAgeMs)));
    standIn.isTrusted = isReady;
  }
  return standIn;
}

/** A list has a last resort if its reader, whose name it does not tell, suspects all who are left. */
function takeList(
  catalogue: Catalogue<ClusterMember>,
  list: readonly ClusterMember[] | TrustedList,
): void {
  const { members, suspects = [], lastResort = [] } = "members" in list ? list : { members: list };
  const reader =
    lastResort.length === 0
      ? { self: "", suspects }
      : { self: "(unknown)", suspects: members.map(({ name }) => name) };
  catalogue.update({ ...reader, members, isComplete: true }, performance.now());
}
