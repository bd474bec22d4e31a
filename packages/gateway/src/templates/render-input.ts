/** The members and instances that one rendering shows: those of a catalogue, or a variation of them. */
import type { LastResort } from "@x/serf/services";
import { isDrainTag } from "@x/services/internal";
import type { ClusterCatalogue, ClusterMember } from "../agent/cluster-agent.ts";
import { asServed, type ClusterInstance, lastResortMembers } from "../agent/last-resort-view.ts";
import type { TaintOwner } from "./tainted-string.ts";

/** A member with its instances. */
export interface RenderMember {
  readonly member: ClusterMember;
  readonly instances: readonly ClusterInstance[];
  /** Those that get traffic, and why if they are not usable. */
  readonly serving: readonly (readonly [ClusterInstance, LastResort | undefined])[];
  /** Whether it has failed, and may be shown as alive where a file would list nobody. */
  readonly isLastResort: boolean;
}

export interface RenderInput {
  /** Sorted by name. */
  readonly members: readonly RenderMember[];
  /** The name of the own member. */
  readonly self: string;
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
  return { members, self: catalogue.self };
}

/** Without the members whose names are not kept. */
export function only(renderInput: RenderInput, isKept: (name: string) => boolean): RenderInput {
  return {
    ...renderInput,
    members: renderInput.members.filter(({ member }) => isKept(member.name)),
  };
}

/** Without these members and instances. */
export function without(renderInput: RenderInput, owners: readonly TaintOwner[]): RenderInput {
  const keyOf = (member: string, instance?: string): string => JSON.stringify([member, instance]);
  const keys = new Set(owners.map(({ member, instance }) => keyOf(member, instance)));
  return withMembersReplaced(
    only(renderInput, (name) => !keys.has(keyOf(name))),
    (shown) => withInstances(shown, (id) => !keys.has(keyOf(shown.member.name, id))),
  );
}

/** The member with those instances whose ids are kept. */
export function withInstances(shown: RenderMember, isKept: (id: string) => boolean): RenderMember {
  const instances = shown.instances.filter(({ id }) => isKept(id));
  return { ...shown, instances, serving: shown.serving.filter(([{ id }]) => isKept(id)) };
}

/** With some members replaced. */
export function withMembersReplaced(
  renderInput: RenderInput,
  vary: (shown: RenderMember) => RenderMember,
): RenderInput {
  return { ...renderInput, members: renderInput.members.map(vary) };
}

/** The member in `members` as if it had left. `services` stays as it is. */
export function asLeft(shown: RenderMember): RenderMember {
  const instances = shown.instances.map((each) => ({ ...each, state: "left" as const }));
  return { ...shown, member: { ...shown.member, status: "left" }, instances };
}

/** The member in `members` as it was before it failed, if it is a last resort. */
export function asAlive(shown: RenderMember): RenderMember {
  if (!shown.isLastResort) return shown;
  const member = { ...shown.member, status: "alive" };
  return { ...shown, member, instances: shown.instances.map(asServed) };
}

/** An alive member as it would be without its drains. */
export function asUndrained(shown: RenderMember): RenderMember {
  const tags = Object.entries(shown.member.tags).filter(([tag]) => !isDrainTag(tag));
  const member = { ...shown.member, tags: Object.fromEntries(tags) };
  const instances = shown.instances.map((each) => ({ ...each, member, state: each.check }));
  const usable = instances.filter(({ check }) => check !== "critical");
  return { ...shown, member, instances, serving: usable.map((each) => [each, undefined]) };
}
