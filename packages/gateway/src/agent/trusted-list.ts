/** The catalogue and the list of members on which traffic may depend, for any `GatewayAgent`. */
import { setTimeout as delay } from "node:timers/promises";
import { RpcError } from "@x/agent/rpc-client";
import { Catalogue } from "@x/services/internal";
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

/** What files may be made of. @internal */
export interface FileBasis {
  readonly list: TrustedList;
  /** Why a file that exists must stay as it is. */
  readonly doubt: string | undefined;
  /** Whether the list stands in from memory, while the agent is still finding the others. */
  readonly isRemembered: boolean;
}

/**
 * The catalogue as far as it has got. It is always the same object for one agent, and changes by itself.
 * Call `requireTrust` before saying that something does not exist.
 *
 * @param maxAgeMs - how old it may be. Default: a few milliseconds.
 * @throws {RpcError} if the agent has never answered.
 */
export async function currentCatalogue(
  agent: GatewayAgent,
  maxAgeMs?: number,
): Promise<KeptCatalogue> {
  const kept = await keptCatalogue(agent, maxAgeMs);
  // This call has the error of an agent that cannot be reached.
  if (!kept.isTrusted && kept.catalogue.members().length === 0) await agent.members();
  return kept;
}

/**
 * The same for answers that traffic follows. Until the agent is ready, its clients are better off with
 * their old list than with a part of a new one.
 *
 * @throws {RpcError} with the reason.
 */
export async function readyCatalogue(
  agent: GatewayAgent,
  maxAgeMs?: number,
): Promise<KeptCatalogue> {
  const kept = await keptCatalogue(agent, maxAgeMs);
  if (!kept.isTrusted && !agent.link.isReady) requireTrust(kept, agent);
  return kept;
}

/** @throws {RpcError} with the reason, unless the list is complete or remembered. */
export function requireTrust(
  { catalogue, isTrusted }: KeptCatalogue,
  { link }: GatewayAgent,
): ClusterCatalogue {
  if (isTrusted) return catalogue;
  const reason = link.isAnswering === false ? link.fault : (link.incomplete ?? link.fault);
  throw new RpcError("dial-failed", `No list of members can be trusted yet: ${reason}`);
}

/** The list, if it is complete or remembered. It waits until a gateway that starts has its documents. */
export async function trustedList(agent: GatewayAgent, maxAgeMs?: number): Promise<TrustedList> {
  return agent.trusted?.(maxAgeMs) ?? keptList(agent, maxAgeMs);
}

/** The default of `GatewayAgent.trusted`. @returns the same object as before if nothing has changed. */
export async function keptList(agent: GatewayAgent, maxAgeMs?: number): Promise<TrustedList> {
  const kept = await keptCatalogue(agent, maxAgeMs);
  await kept.starting;
  return listOf(requireTrust(kept, agent));
}

/**
 * A list that cannot be trusted is still good for a file that does not exist, once the agent is ready.
 *
 * @returns `undefined` while no file may be written.
 * @internal
 */
export async function fileBasis(
  agent: GatewayAgent,
  maxAgeMs: number,
): Promise<FileBasis | undefined> {
  const list = await trustedList(agent, maxAgeMs).catch((error: unknown) => {
    if (!(error instanceof RpcError)) throw error;
  });
  const { isReady, isAnswering = isReady, doubt, incomplete } = agent.link;
  // A `GatewayAgent` without a catalogue has no memory, so only `isReady` and `doubt` count.
  if (agent.catalogue === undefined)
    return list && isReady ? { list, doubt, isRemembered: false } : undefined;
  if (!isAnswering || (!isReady && (list === undefined || incomplete === undefined)))
    return undefined;
  if (list !== undefined) return { list, doubt: undefined, isRemembered: incomplete !== undefined };
  const { catalogue } = await agent.catalogue(maxAgeMs);
  return {
    list: listOf(catalogue),
    doubt: incomplete ?? "the list was not complete",
    isRemembered: false,
  };
}

/** The members that the agent itself lists: without the missing ones. */
export function listedMembers(catalogue: ClusterCatalogue): readonly ClusterMember[] {
  const { missing, inherited } = catalogue;
  const members = catalogue.members();
  if (!missing?.size && !inherited?.size) return members;
  return members.filter(({ name }) => !missing?.has(name) && !inherited?.has(name));
}

function listOf(catalogue: ClusterCatalogue): TrustedList {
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
