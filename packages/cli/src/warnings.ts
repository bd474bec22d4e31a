/**
 * What a command says beside its success, when its agent knows that the success is not complete.
 *
 * Deviation: the reference says nothing. Warnings go to standard error, and change no exit code unless
 * `-strict` is given.
 */
import { hasReachedNoPeer } from "@x/agent/rpc-client/internal";
import type { FlagSpec } from "@x/agent/flags";
import { harmless } from "@x/agent/formats/internal";
import type { RpcClient } from "@x/agent/rpc-client";
import { type Terminal, writeLog } from "./terminal.ts";

/** A warning names at most so many members. */
const NAME_LIMIT = 20;

/** The flag with which scripts make a warning a failure. */
export function strictFlag(help: string): FlagSpec {
  return { name: "strict", kind: "boolean", help };
}

/** Prints each text as a line of its own. It may quote other members. */
export function warn(terminal: Terminal, warnings: readonly string[]): void {
  for (const text of warnings) writeLog(terminal, "WARN", `Warning: ${harmless(text)}`);
}

/** `a, b and 4 more`. */
export function formatNameList(names: readonly string[]): string {
  const listed = names.toSorted().slice(0, NAME_LIMIT).join(", ");
  return names.length > NAME_LIMIT ? `${listed} and ${names.length - NAME_LIMIT} more` : listed;
}

/**
 * Whom the agent does not reach: members that have failed, are suspected, or are missing since its
 * restart; or its whole cluster.
 *
 * @returns a text such as `lb-1 (failed), lb-2 (suspected)`; `undefined` if it reaches all.
 */
export async function findUnreachable(client: RpcClient): Promise<string | undefined> {
  // A member may go from suspected to failed between the two answers, so they come in this order.
  const readiness = await client.readiness();
  const failed = await client.membersFiltered({ status: "failed" });
  const states = new Map([
    ...(readiness?.suspects ?? []).map((name) => [name, "suspected"] as const),
    ...failed.map(({ name }) => [name, "failed"] as const),
    ...(readiness?.missingMembers ?? []).map(({ name }) => [name, "missing"] as const),
  ]);
  if (states.size > 0)
    return formatNameList([...states].map(([name, state]) => `${name} (${state})`));
  return hasReachedNoPeer(readiness) ? "the cluster that it is configured to join" : undefined;
}

/**
 * As `findUnreached`, for commands that scripts run very often. While the agent has company and no
 * member has failed, it takes one small request, and does not notice suspected and missing members.
 */
export async function findUnreachableQuickly(client: RpcClient): Promise<string | undefined> {
  const { members, failed = "0" } = (await client.stats())["serf"] ?? {};
  return members === "1" || failed !== "0" ? findUnreachable(client) : undefined;
}

/** The warning for a change that these members have not heard of; none if all are reached. */
export function unreachableWarnings(unreached: string | undefined, change: string): string[] {
  if (unreached === undefined) return [];
  return [`the agent cannot reach ${unreached}, so ${change} may not have propagated there.`];
}
