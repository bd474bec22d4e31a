/**
 * The ownership tag `serf.check=NAME,NAME`, which lists the port tags set by `serf check`.
 *
 * Port tags remain on the agent after `serf check` exits. The list lets the next `serf check`
 * process distinguish stale port tags from tags that the operator set. All `serf check` processes
 * on an agent share one list.
 */
import { isStateTag } from "../announcement/state-tags.ts";
import { serviceTagName, type Tags, tagsWhere } from "../instance/service-tags.ts";

/** The name of the ownership tag. */
export const SERF_CHECK_TAG = "serf.check";

/**
 * Builds the ownership tag, which is omitted if the list is empty.
 *
 * @param others - the agent's tags, excluding the caller's current and former port tags.
 * @param names - the names of the caller's services.
 */
export function serfCheckTag(others: Tags, names: readonly string[]): Tags {
  const all = [...new Set([...serfCheckServiceNames(others), ...names])].sort();
  return all.length === 0 ? {} : { [SERF_CHECK_TAG]: all.join(",") };
}

/** Returns the tags that `serf check` owns: the ownership tag, its port tags and the state tags. */
export function serfCheckOwnedTags(tags: Tags): Tags {
  const names = new Set([SERF_CHECK_TAG, ...serfCheckServiceNames(tags).map(serviceTagName)]);
  return tagsWhere(tags, (tag) => names.has(tag) || isStateTag(tag));
}

/** Returns the services in the ownership tag that still have a port tag. */
export function serfCheckServiceNames(tags: Tags): readonly string[] {
  return (tags[SERF_CHECK_TAG] ?? "").split(",").filter((name) => serviceTagName(name) in tags);
}
