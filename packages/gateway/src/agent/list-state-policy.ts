/** What the views do in each state of a list. `docs/details/gateway.md` has it as a table. */
import { setTimeout as delay } from "node:timers/promises";
import { RpcError } from "@x/agent/rpc-client";
import type {
  ClusterAgent,
  ClusterCatalogue,
  ClusterMember,
  ListReader,
  ServiceList,
} from "./cluster-agent.ts";

/** How long a request waits for the documents of an unknown list, in milliseconds. */
const DOCUMENT_TIMEOUT_MS = 500;
/** How often a list for files is read, in milliseconds. */
export const POLL_INTERVAL_MS = 250;

/** How new a list must be. */
export interface FreshnessOptions {
  /** How old it may be. Default: a few milliseconds. */
  readonly maxAgeMs?: number;
  /** How long to wait for the documents of an unknown one. Default: half a second. */
  readonly waitMs?: number;
}

/**
 * The list in any state. Call `requireKnown` before saying that something does not exist.
 *
 * @throws {RpcError} if the agent has never answered.
 */
export async function currentList(agent: ClusterAgent): Promise<ServiceList> {
  const list = await listOf(agent, {});
  // This call has the error of an agent that cannot be reached.
  if (list.state === "unknown" && list.catalogue.members().length === 0) await agent.members();
  return list;
}

/**
 * The same for answers that traffic follows. Until the reader is ready, its clients are better off with
 * their old list than with a part of a new one.
 *
 * @throws {RpcError} with the reason.
 */
export async function readyList(
  agent: ClusterAgent,
  wish: FreshnessOptions = {},
): Promise<ServiceList> {
  const list = await listOf(agent, wish);
  if (list.state === "unknown" && !agent.link.isReady) requireKnown(list, agent);
  return list;
}

/** @throws {RpcError} with the reason, if the list is unknown. */
export function requireKnown({ state }: ServiceList, { link }: ClusterAgent): void {
  if (state !== "unknown") return;
  const reason = link.isAnswering ? (link.incomplete ?? link.fault) : link.fault;
  throw new RpcError("dial-failed", `The service list is unknown: ${reason}`);
}

/**
 * The list from which files may be made. An unknown one is good only for files that do not exist.
 *
 * @returns `undefined` while no file may be written.
 */
export async function listForFiles(
  agent: ClusterAgent,
  maxAgeMs: number,
): Promise<ListReader | undefined> {
  const list = await listOf(agent, { maxAgeMs, waitMs: Infinity }).catch((error: unknown) => {
    if (!(error instanceof RpcError)) throw error;
  });
  if (list === undefined) return undefined;
  const { isReady, isAnswering } = agent.link;
  return (list.state === "remembered" ? isAnswering : isReady) ? list : undefined;
}

/** Resolves when it is no longer worth waiting for a better list, or `signal` is aborted. */
export async function waitWhilePending(agent: ClusterAgent, signal?: AbortSignal): Promise<void> {
  const pause = (): Promise<boolean> =>
    delay(POLL_INTERVAL_MS, true, { signal }).catch(() => false);
  while ((await pause()) && (await isPending(agent)));
}

/** Whether it is worth waiting for a better list. */
export async function isPending(agent: ClusterAgent): Promise<boolean> {
  const { isAnswering, incomplete } = agent.link;
  return isAnswering && incomplete !== undefined && (await agent.serviceList(0)).isPending;
}

/** The members that the agent itself lists: without the missing ones. */
export function listedMembers(catalogue: ClusterCatalogue): readonly ClusterMember[] {
  const { missing, inherited } = catalogue;
  const members = catalogue.members();
  if (!missing?.size && !inherited?.size) return members;
  return members.filter(({ name }) => !missing?.has(name) && !inherited?.has(name));
}

async function listOf(
  agent: ClusterAgent,
  { maxAgeMs, waitMs = DOCUMENT_TIMEOUT_MS }: FreshnessOptions,
): Promise<ListReader> {
  const list = await agent.serviceList(maxAgeMs);
  if (list.state === "unknown") await list.whenFetched(waitMs);
  return list;
}
