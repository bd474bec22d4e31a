/**
 * The tag `serf.check=NAME,NAME`, which lists the services whose tags `serf check` has set.
 *
 * The agent keeps those tags when `serf check` ends. With this list the next one can tell the tag of a
 * service that it no longer has from one that the operator has set. Several may run beside one agent,
 * and share the list.
 */
import type { Tags } from "@x/serf";
import { serviceTagName } from "@x/serf/services";
import type { RpcClient } from "../../rpc/client/rpc-client.ts";
import { RpcError } from "../../rpc/client/rpc-error.ts";
import { ANSWER, CHECK_QUERY } from "../check-query.ts";

/** The name of the tag. */
export const LIST_TAG = "serf.check";

/** Two attempts, since a `serf check` that starts at the same moment misses the first. */
const TIMEOUTS_MS = [1_000, 1_000];

/**
 * The tag as it should be, or no tag if the list is empty.
 *
 * @param others - the agent's tags, without those of the caller's services, present and former.
 * @param names - of the caller's services.
 */
export function listTag(others: Tags, names: readonly string[]): Tags {
  const all = [...new Set([...listedIn(others), ...names])].sort();
  return all.length === 0 ? {} : { [LIST_TAG]: all.join(",") };
}

/**
 * Finds the listed services for which no check answers. That takes two seconds if there is one.
 *
 * @param others - as for `listTag`.
 * @returns the names of their tags.
 */
export async function findAbandoned(
  client: RpcClient,
  member: string,
  others: Tags,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const isChecked = async (name: string): Promise<boolean> => {
    const query = { name: CHECK_QUERY, payload: Buffer.from(name), filterNodes: [member] };
    try {
      for (const timeoutMs of TIMEOUTS_MS) {
        for await (const answer of client.query({ ...query, timeoutMs }, { signal })) {
          const text = answer.kind === "response" ? Buffer.from(answer.payload).toString() : "";
          if (ANSWER.test(text)) return true;
        }
      }
    } catch (error) {
      // The agent's protocol may have no queries. A check that still runs will set its tag again.
      if (!(error instanceof RpcError) || error.code !== "remote") throw error;
    }
    return false;
  };
  const names = listedIn(others);
  const checked = await Promise.all(names.map(isChecked));
  return names.filter((_, index) => checked[index] === false).map(serviceTagName);
}

/** The list, and the tags of the services in it. */
export function listedTags(tags: Tags): Tags {
  const names = new Set([LIST_TAG, ...listedIn(tags).map(serviceTagName)]);
  return Object.fromEntries(Object.entries(tags).filter(([tag]) => names.has(tag)));
}

function listedIn(tags: Tags): readonly string[] {
  return (tags[LIST_TAG] ?? "").split(",").filter((name) => serviceTagName(name) in tags);
}
