/** The services of the cluster, read from the tags of its members. */
import {
  instancesOf,
  isDrainTag,
  readServiceTag,
  servicesOf,
  type ServiceInstance,
} from "@x/serf/services";
import { byName, type MemberView } from "./member-view.ts";

interface Provider {
  readonly name: string;
  readonly status: string;
  readonly tags: MemberView["tags"];
  readonly outputs: MemberView["outputs"];
}

export interface InstanceView extends Omit<ServiceInstance<Provider>, "state"> {
  /** `standby`: critical on purpose, because another instance is the active one. */
  readonly state: ServiceInstance["state"] | "standby";
  /** What its check says if it does not pass; empty while that is not known. */
  readonly output: string;
}

/** `down`: no instance is usable. `degraded`: some are not, and not on purpose. */
export type ServiceHealth = "down" | "degraded" | "healthy";

export interface ServiceView {
  readonly name: string;
  readonly instances: readonly InstanceView[];
  readonly usableCount: number;
  readonly health: ServiceHealth;
  /** The instances that do not pass, the worst first. */
  readonly notPassing: readonly InstanceView[];
}

const HEALTH_ORDER: readonly ServiceHealth[] = ["down", "degraded", "healthy"];
const STATE_ORDER: readonly string[] = ["critical", "failed", "warning", "draining", "standby"];
/** The output of a check that stands by. Source: docs/services.md, "One active instance". */
const STANDBY = /^standby\b/i;
/** Up to this number a card names each instance. */
export const NAMED_LIMIT = 4;

/** The services of these members, the worst off first. Members that have left do not count. */
export function serviceViews(members: readonly MemberView[]): readonly ServiceView[] {
  const providers = members.map(asProvider).filter(({ status }) => status !== "left");
  return servicesOf(providers)
    .map((service) => {
      const instances = service.instances.map(withOutput);
      const notPassing = instances
        .filter(({ state }) => state !== "passing")
        .toSorted((one, other) => {
          const urgency = STATE_ORDER.indexOf(one.state) - STATE_ORDER.indexOf(other.state);
          return urgency || byName(one.member.name, other.member.name);
        });
      const isDegraded = notPassing.some(({ state }) => state === "critical" || state === "failed");
      const health = service.usableCount === 0 ? "down" : isDegraded ? "degraded" : "healthy";
      return { ...service, instances, health, notPassing } as const;
    })
    .toSorted(
      (one, other) =>
        HEALTH_ORDER.indexOf(one.health) - HEALTH_ORDER.indexOf(other.health) ||
        one.usableCount / one.instances.length - other.usableCount / other.instances.length ||
        Math.sign(other.notPassing.length) - Math.sign(one.notPassing.length),
    );
}

/** What a service's card says about the instances that do not pass. */
export interface Troubles {
  readonly named: readonly InstanceView[];
  /** How many others there are in each state, the worst first. */
  readonly unnamed: readonly { readonly state: InstanceView["state"]; readonly count: number }[];
}

/**
 * Names all instances that do not pass if they are few, and otherwise the first in each state. So
 * many failures never hide a drain, nor the output of a check.
 */
export function troublesOf({ notPassing }: ServiceView): Troubles {
  if (notPassing.length <= NAMED_LIMIT) return { named: notPassing, unnamed: [] };
  const groups = STATE_ORDER.map((state) => notPassing.filter((each) => each.state === state));
  return {
    // The second of two needs no more room than "and 1 more".
    named: groups.flatMap((group) => (group.length === 2 ? group : group.slice(0, 1))),
    unnamed: groups.flatMap(([first, ...others]) =>
      first !== undefined && others.length > 1
        ? [{ state: first.state, count: others.length }]
        : [],
    ),
  };
}

/** The services of one member. */
export function instancesOn(member: MemberView): readonly InstanceView[] {
  return instancesOf(asProvider(member)).map(withOutput);
}

/** The tags that say more than {@link instancesOn} does. */
export function plainTags(member: MemberView): readonly (readonly [string, string])[] {
  const hasServices = instancesOn(member).length > 0;
  return Object.entries(member.tags).filter(([key, value]) => {
    if (isDrainTag(key)) return !hasServices;
    return key !== "role" && readServiceTag(key, value) === undefined;
  });
}

/** Whether the member of this instance can be asked why its check does not pass. */
export function hasOutput({ check, member }: Pick<InstanceView, "check" | "member">): boolean {
  return check !== "passing" && member.status === "alive";
}

function withOutput(instance: ServiceInstance<Provider>): InstanceView {
  const { member, service, state } = instance;
  const output = hasOutput(instance) ? (member.outputs?.get(service)?.trim() ?? "") : "";
  return {
    ...instance,
    output,
    state: state === "critical" && STANDBY.test(output) ? "standby" : state,
  };
}

function asProvider({ condition, name, outputs, tags }: MemberView): Provider {
  const status = condition === "suspect" ? "alive" : condition === "leaving" ? "left" : condition;
  return { name, status, tags, outputs };
}
