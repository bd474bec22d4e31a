/**
 * The ownership tag `serf.check=NAME,NAME`, which lists the port tags set by `serf check`.
 *
 * Port tags remain on the agent after `serf check` exits. The list lets the next `serf check`
 * process distinguish stale port tags from tags that the operator set. All `serf check` processes
 * on an agent share one list.
 */
import { isStateTag } from "../announcement/state-tags.ts";
import { serviceTagName, type Tags, tagsWhere } from "../instance/service-tags.ts";

/** The name of the tag that lists the services whose port tags were set by `serf check`. */
export const SERF_CHECK_TAG = "serf.check";

/**
 * Builds the `serf.check` tag for one `serf check` process. The tag lists that process's services,
 * plus the services of the other `serf check` processes on the agent. Returns an empty object if
 * the list is empty.
 *
 * @param others - the agent's tags, excluding the caller's current and former port tags.
 * @param names - the names of the caller's services.
 */
export function serfCheckTag(others: Tags, names: readonly string[]): Tags {
  const all = [...new Set([...serfCheckServiceNames(others), ...names])].sort();
  return all.length === 0 ? {} : { [SERF_CHECK_TAG]: all.join(",") };
}

/**
 * Returns the tags that `serf check` owns: the `serf.check` tag, the port tags that it lists, and
 * the instance state tags such as `serf.services`.
 */
export function serfCheckOwnedTags(tags: Tags): Tags {
  const names = new Set([SERF_CHECK_TAG, ...serfCheckServiceNames(tags).map(serviceTagName)]);
  return tagsWhere(tags, (tag) => names.has(tag) || isStateTag(tag));
}

/** Returns the services that are listed in the `serf.check` tag and still have a port tag. */
export function serfCheckServiceNames(tags: Tags): readonly string[] {
  return (tags[SERF_CHECK_TAG] ?? "").split(",").filter((name) => serviceTagName(name) in tags);
}
