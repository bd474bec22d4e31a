/**
 * Selects the members that must confirm a drain: the union of all `-confirm-node` and
 * `-confirm-tag` flags.
 */
import type { ParsedFlags } from "@x/agent/flags";
import { parseTag } from "@x/agent/formats";
import { didYouMean } from "@x/support";
import { compileMembersFilter } from "@x/agent/internal";
import type { CatalogueView, TaggedMember } from "@x/services";
import type { ConfirmerGroup } from "./drain-confirmation.ts";

/** The parsed `-confirm-node` and `-confirm-tag` flags. */
export interface Confirmers {
  readonly names: readonly string[];
  readonly tags: readonly (readonly [key: string, expression: string])[];
}

/**
 * Parses `-confirm-node` and `-confirm-tag`.
 *
 * @returns `undefined` if neither flag is given.
 * @throws a user-facing error for an empty value, a malformed tag or an invalid regular expression.
 */
export function readConfirmers({ lists }: ParsedFlags): Confirmers | undefined {
  const names = lists.get("confirm-node") ?? [];
  const tags = (lists.get("confirm-tag") ?? []).map(parseTag);
  // Reject empty values, which usually come from an unset shell variable. An empty tag expression
  // would select the members that do not have the tag.
  if (names.includes("")) throw new RangeError("-confirm-node must not be empty");
  for (const [key, expression] of tags) {
    if (expression === "") throw new RangeError(`-confirm-tag=${key}= has no expression`);
    tagFilter(key, expression);
  }
  return names.length + tags.length === 0 ? undefined : { names, tags };
}

/**
 * Resolves `-confirm-node` and `-confirm-tag` to groups of members. Failed and missing members are
 * included, because a load balancer on such a member may keep sending traffic while the member's
 * agent is down.
 *
 * @returns the groups to query, and an error message for each tag filter that matches no member.
 */
export function chooseMembers(
  { names, tags }: Confirmers,
  catalogue: CatalogueView,
): { readonly groups: readonly ConfirmerGroup[]; readonly errors: readonly string[] } {
  const present = catalogue.members().filter(({ status }) => !["leaving", "left"].includes(status));
  const tagged = tags.map((tag) => ({
    tag,
    names: present.filter(tagFilter(...tag)).map(({ name }) => name),
  }));
  const errors = tagged
    .filter((group) => group.names.length === 0)
    .map(({ tag }) => `no known member matches -confirm-tag=${tag.join("=")}.`);
  return { groups: [...tagged, { names }], errors };
}

/** Suggests corrections for `-confirm-node` values that match no known member. */
export function spellingHints({ names }: Confirmers, catalogue: CatalogueView): string[] {
  const known = catalogue.members().map(({ name }) => name);
  return names.flatMap((name) => {
    if (known.includes(name)) return [];
    const advice = name.includes(",")
      ? " Repeat -confirm-node for each member."
      : didYouMean(name, known);
    return advice === "" ? [] : `no member is named ${name}.${advice}`;
  });
}

/** Describes a member's status as seen by the local agent, for use in error messages. */
export function statusIn(catalogue: CatalogueView, name: string): string {
  if (catalogue.missing.has(name)) return "missing";
  if (catalogue.suspects.has(name)) return "suspected";
  return catalogue.member(name)?.status ?? "unknown to this agent";
}

/** Compiles a tag filter. As in `serf members -tag`, the expression must match the whole value. */
function tagFilter(key: string, expression: string): (member: TaggedMember) => boolean {
  return compileMembersFilter({ Tags: { [key]: expression }, Status: "", Name: "" });
}
