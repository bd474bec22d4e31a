/**
 * Builds a template's input from the catalogue. Also derives modified inputs for trial renders,
 * which show how a member affects the output.
 */
import type { LastResort } from "@x/serf/services";
import { isDrainTag } from "@x/services/internal";
import type { ClusterCatalogue, ClusterMember } from "../agent/cluster-agent.ts";
import { asServed, type ClusterInstance, lastResortMembers } from "../agent/last-resort-view.ts";
import type { TaintOwner } from "./tainted-string.ts";

/** A member with its instances. */
export interface RenderMember {
  readonly member: ClusterMember;
  readonly instances: readonly ClusterInstance[];
  /**
   * The instances that receive traffic. An instance that is only a fallback (last resort) is paired
   * with the reason for the fallback, and any other instance with `undefined`.
   */
  readonly serving: readonly (readonly [ClusterInstance, LastResort | undefined])[];
  /**
   * Whether the member is listed as failed but may be alive beyond a partition. It is shown as
   * alive if the output would otherwise list no live member.
   */
  readonly isLastResort: boolean;
}

export interface RenderInput {
  /** Sorted by name. */
  readonly members: readonly RenderMember[];
  /** The local member. It remains available as `self` if it is omitted from `members`. */
  readonly self: RenderMember | undefined;
}

export function renderInputOf(catalogue: ClusterCatalogue): RenderInput {
  const lastResorts = new Map(
    catalogue
      .services()
      .flatMap(({ serving, lastResort }) => serving.map((each) => [each, lastResort] as const)),
  );
  const presumed = new Set(lastResortMembers(catalogue));
  const members = catalogue.members().map((member) => {
    const instances = catalogue.instancesOn(member.name);
    const serving = instances
      .filter((instance) => lastResorts.has(instance))
      .map((instance) => [asServed(instance), lastResorts.get(instance)] as const);
    return { member, instances, serving, isLastResort: presumed.has(member) };
  });
  return { members, self: members.find(({ member }) => member.name === catalogue.self) };
}

/** Filters the members by name. */
export function only(renderInput: RenderInput, isKept: (name: string) => boolean): RenderInput {
  return {
    ...renderInput,
    members: renderInput.members.filter(({ member }) => isKept(member.name)),
  };
}

/**
 * Removes the given members and instances. If the local member is an owner although it is no longer
 * in `members`, the template reads its value through `self`, which is then removed too.
 */
export function without(renderInput: RenderInput, owners: readonly TaintOwner[]): RenderInput {
  const keyOf = (member: string, instance?: string): string => JSON.stringify([member, instance]);
  const keys = new Set(owners.map(({ member, instance }) => keyOf(member, instance)));
  const own = renderInput.self?.member.name;
  const isSelfAtFault =
    owners.some(({ member }) => member === own) &&
    !renderInput.members.some(({ member }) => member.name === own);
  return withMembersReplaced(
    only(
      isSelfAtFault ? { ...renderInput, self: undefined } : renderInput,
      (name) => !keys.has(keyOf(name)),
    ),
    (shown) => withInstances(shown, (id) => !keys.has(keyOf(shown.member.name, id))),
  );
}

/** Filters a member's instances by ID. */
export function withInstances(shown: RenderMember, isKept: (id: string) => boolean): RenderMember {
  const instances = shown.instances.filter(({ id }) => isKept(id));
  return { ...shown, instances, serving: shown.serving.filter(([{ id }]) => isKept(id)) };
}

/** Applies `vary` to every member. */
export function withMembersReplaced(
  renderInput: RenderInput,
  vary: (shown: RenderMember) => RenderMember,
): RenderInput {
  const { members, self } = renderInput;
  return { members: members.map(vary), self: self && vary(self) };
}

/**
 * Returns a copy of the member with the status `left`, for a trial render. This changes the
 * template's `members` variable, but not its `services` variable.
 */
export function asLeft(shown: RenderMember): RenderMember {
  const instances = shown.instances.map((each) => ({ ...each, state: "left" as const }));
  return { ...shown, member: { ...shown.member, status: "left" }, instances };
}

/** Restores a last-resort member to its state before the failure. */
export function asAlive(shown: RenderMember): RenderMember {
  if (!shown.isLastResort) return shown;
  const member = { ...shown.member, status: "alive" };
  return { ...shown, member, instances: shown.instances.map(asServed) };
}

/** Returns a live member as it would be if neither the member nor its instances were drained. */
export function asUndrained(shown: RenderMember): RenderMember {
  const tags = Object.entries(shown.member.tags).filter(([tag]) => !isDrainTag(tag));
  const member = { ...shown.member, tags: Object.fromEntries(tags) };
  const instances = shown.instances.map((each) => ({ ...each, member, state: each.check }));
  const usable = instances.filter(({ check }) => check !== "critical");
  return { ...shown, member, instances, serving: usable.map((each) => [each, undefined]) };
}
