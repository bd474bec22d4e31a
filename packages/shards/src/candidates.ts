/** Which members of a cluster may own keys. */
import { instancesOf, isDrained, type TaggedMember } from "@x/serf/services";
import { isSameService } from "@x/services/internal";

/** A member as `@x/swim` lists it, or, with `status` and `tags`, as `@x/serf` does. */
export interface ListedMember extends Partial<TaggedMember> {
  readonly name: string;
}

/** Who takes part. All members of the group must give the same values. */
export interface Selection<Member> {
  /** Only members with exactly these values in these tags. Needs `@x/serf`. */
  readonly tags?: Readonly<Record<string, string>>;
  /**
   * Only members that offer this service, and only its check and its drain count. Without it, a member
   * owns nothing while any of its services is critical or drained. Needs `@x/serf`.
   */
  readonly service?: string;
  /** Only members for which this returns true. It must depend on nothing but the member. */
  readonly where?: (member: Member) => boolean;
  /**
   * While fewer of the selected members are alive, nobody owns anything. So a member that has not found
   * the others yet, or is cut off from them, does not take all keys. Drained members and those with a
   * critical service count as alive. Default 1.
   */
  readonly minMembers?: number;
}

/** The names of those who own keys. `@x/swim` lists suspects too, and `@x/serf` calls them alive. */
export function candidates<Member extends ListedMember>(
  members: readonly Member[],
  selection: Selection<Member>,
): string[] {
  const { minMembers = 1, service, where } = selection;
  const wanted = Object.entries(selection.tags ?? {});
  const names: string[] = [];
  let aliveCount = 0;
  for (const member of members) {
    const { name, status = "alive", tags = {} } = member;
    if (status !== "alive" || wanted.some(([tag, value]) => tags[tag] !== value)) continue;
    const instances = instancesOf({ name, status, tags }).filter(
      (instance) => service === undefined || isSameService(instance.service, service),
    );
    if (service !== undefined && instances.length === 0) continue;
    if (where !== undefined && !where(member)) continue;
    aliveCount += 1;
    const isUsable = instances.every((instance) => instance.isUsable);
    if (isUsable && !isDrained({ tags })) names.push(name);
  }
  return aliveCount < minMembers ? [] : names;
}
