/**
 * The tag `serf.check=NAME,NAME`, which lists the services whose port tags `serf check` has set.
 *
 * The agent keeps those tags when `serf check` ends. With this list the next one can tell the tag of a
 * service that it no longer has from one that the operator has set. Several may run beside one agent,
 * and share the list.
 */
import { isStateTag } from "../announcement/state-tags.ts";
import { serviceTagName, type Tags, tagsWhere } from "../instance/service-tags.ts";

/** The name of the tag. */
export const SERF_CHECK_TAG = "serf.check";

/**
 * The tag as it should be, or no tag if the list is empty.
 *
 * @param others - the agent's tags, without those of the caller's services, present and former.
 * @param names - of the caller's services.
 */
export function serfCheckTag(others: Tags, names: readonly string[]): Tags {
  const all = [...new Set([...serfCheckServiceNames(others), ...names])].sort();
  return all.length === 0 ? {} : { [SERF_CHECK_TAG]: all.join(",") };
}

/** The list, the tags of the services in it, and those with further states. */
export function serfCheckOwnedTags(tags: Tags): Tags {
  const names = new Set([SERF_CHECK_TAG, ...serfCheckServiceNames(tags).map(serviceTagName)]);
  return tagsWhere(tags, (tag) => names.has(tag) || isStateTag(tag));
}

/** The names in the list that have a tag. */
export function serfCheckServiceNames(tags: Tags): readonly string[] {
  return (tags[SERF_CHECK_TAG] ?? "").split(",").filter((name) => serviceTagName(name) in tags);
}
