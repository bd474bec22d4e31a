/** Warns about members that a query's plain tag filter matches only in part. */
import { type RpcClient, RpcError } from "@x/agent/rpc-client";
import { anchorTagFilters } from "@x/support";
import { formatNameList } from "./warnings.ts";

/**
 * Names the live members that HashiCorp Serf, which matches a filter anywhere in the value, would
 * also have selected.
 *
 * @param nodes - the query's name filter. If it is empty, any member can be selected.
 * @param repliers - the members that ran the query, whose handlers may have changed their tags.
 */
export async function partialMatchWarnings(
  client: RpcClient,
  tags: Readonly<Record<string, string>>,
  nodes: readonly string[],
  repliers: ReadonlySet<string>,
): Promise<string[]> {
  // A plain filter has only groups, `|` and `.`, which JavaScript also reads.
  const anchored = Object.entries(anchorTagFilters(tags))
    .filter(([tag, sent]) => sent !== tags[tag])
    .map(([tag, sent]) => [tag, new RegExp(sent)] as const);
  if (anchored.length === 0) return [];
  const anywhere = Object.entries(tags).map(([tag, filter]) => [tag, `(?s:.*)(${filter})(?s:.*)`]);
  const candidates = await client
    .membersFiltered({ status: "alive", tags: Object.fromEntries(anywhere) })
    .catch((error: unknown) => {
      // The query has succeeded, even if its handler has since stopped the agent.
      if (error instanceof RpcError) return [];
      throw error;
    });
  const names = candidates
    .filter(({ name }) => !repliers.has(name) && (nodes.length === 0 || nodes.includes(name)))
    .filter((member) => anchored.some(([tag, sent]) => !sent.test(member.tags[tag] ?? "")))
    .map(({ name }) => name);
  if (names.length === 0) return [];
  return [
    `-tag matches only a part of the value of ${formatNameList(names)}, so the query did not run there. ` +
      "Write '.*VALUE.*' to include such members, or '^VALUE$' to hide this warning.",
  ];
}
