/**
 * Which members of a trusted list may get traffic.
 *
 * If a selection is empty while the agent may be cut off, it is made again from the members that
 * were usable when they failed. Members that left, were drained or were critical are never given.
 */
import { instancesOf, isDrained, type ServiceInstance } from "@x/serf/services";
import type { ClusterMember, TrustedList } from "./gateway-agent.ts";

export type ClusterInstance = ServiceInstance<ClusterMember>;

/** The instances of one service, by the name of their member. */
export interface ServiceList {
  /** In every state. */
  readonly instances: readonly ClusterInstance[];
  /** The usable ones, or else those of the last resort. */
  readonly usable: readonly ClusterInstance[];
}

/** The services of a list, by their names in lower case. */
export function serviceLists(list: TrustedList): ReadonlyMap<string, ServiceList> {
  const lastResort = byService(list.lastResort);
  return new Map(
    Array.from(byService(list.members), ([name, instances]) => {
      const usable = instances.filter(isUsable);
      const given = usable.length > 0 ? usable : (lastResort.get(name) ?? []).filter(isUsable);
      return [name, { instances, usable: given }];
    }),
  );
}

/** The instances of a service on alive members, in every state; or else those of the last resort. */
export function instancesOnAlive(list: TrustedList, service: string): readonly ClusterInstance[] {
  const { instances = [], usable = [] } = serviceLists(list).get(service.toLowerCase()) ?? {};
  const onAlive = instances.filter(({ member }) => member.status === "alive");
  return onAlive.length > 0 ? onAlive : usable;
}

/** What `select` makes of the alive members; if that is nothing, of the members of the last resort. */
export function aliveOrLastResort<Item>(
  list: TrustedList,
  select: (members: readonly ClusterMember[]) => readonly Item[],
): readonly Item[] {
  const selected = select(list.members.filter(({ status }) => status === "alive"));
  if (selected.length > 0 || list.lastResort.length === 0) return selected;
  return select(list.lastResort.filter(isWhollyUsable));
}

/** Whether nothing of an alive member is drained or critical. */
export function isWhollyUsable(member: ClusterMember): boolean {
  return !isDrained(member) && instancesOf(member).every(isUsable);
}

function isUsable(instance: ClusterInstance): boolean {
  return instance.isUsable;
}

function byService(members: readonly ClusterMember[]): ReadonlyMap<string, ClusterInstance[]> {
  const services = new Map<string, ClusterInstance[]>();
  for (const instance of members.flatMap(instancesOf)) {
    const name = instance.service.toLowerCase();
    const instances = services.get(name);
    if (instances === undefined) services.set(name, [instance]);
    else instances.push(instance);
  }
  return services;
}
