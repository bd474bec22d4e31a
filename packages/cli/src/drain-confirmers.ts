/** Which members must confirm a drain: `-confirm-node` and `-confirm-tag`. Each flag adds members. */
import type { ParsedFlags } from "@x/agent/flags";
import { parseTag } from "@x/agent/formats";
import { didYouMean } from "@x/agent/formats/internal";
import { compileMembersFilter } from "@x/agent/readers/internal";
import type { CatalogueView, TaggedMember } from "@x/services/internal";
import type { ConfirmerGroup } from "./drain-confirmation.ts";

/** What the flags say. */
export interface Confirmers {
  readonly names: readonly string[];
  readonly tags: readonly (readonly [key: string, expression: string])[];
}

/**
 * @returns `undefined` if neither flag is given.
 * @throws with the text for the operator if a flag is empty, no tag, or no expression.
 */
export function readConfirmers({ lists }: ParsedFlags): Confirmers | undefined {
  const names = lists.get("confirm-node") ?? [];
  const tags = (lists.get("confirm-tag") ?? []).map(parseTag);
  // An empty variable in a script would ask the members without that tag.
  if (names.includes("")) throw new RangeError("-confirm-node must not be empty");
  for (const [key, expression] of tags) {
    if (expression === "") throw new RangeError(`-confirm-tag=${key}= has no expression`);
    tagFilter(key, expression);
  }
  return names.length + tags.length === 0 ? undefined : { names, tags };
}

/**
 * Failed and missing members count, since a balancer runs on without its agent.
 *
 * @returns a fault for each tag that nobody has.
 */
export function chooseMembers(
  { names, tags }: Confirmers,
  catalogue: CatalogueView,
): { readonly asked: readonly ConfirmerGroup[]; readonly faults: readonly string[] } {
  const present = catalogue.members().filter(({ status }) => !["leaving", "left"].includes(status));
  const tagged = tags.map((tag) => ({
    tag,
    names: present.filter(tagFilter(...tag)).map(({ name }) => name),
  }));
  const faults = tagged
    .filter((group) => group.names.length === 0)
    .map(({ tag }) => `no known member matches -confirm-tag=${tag.join("=")}.`);
  return { asked: [...tagged, { names }], faults };
}

/** Advice for each name that the agent does not know, if it looks like a mistake. */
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

/** A member's status as the own agent sees it, for people. */
export function statusIn(catalogue: CatalogueView, name: string): string {
  if (catalogue.missing?.has(name) === true) return "missing";
  if (catalogue.suspects.has(name)) return "suspected";
  return catalogue.member(name)?.status ?? "unknown to this agent";
}

/** The whole value must match, as for `serf members -tag`. */
function tagFilter(key: string, expression: string): (member: TaggedMember) => boolean {
  return compileMembersFilter({ Tags: { [key]: expression }, Status: "", Name: "" });
}
