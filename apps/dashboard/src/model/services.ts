/**
 * The services of the cluster, as the gateway's catalogue lists them. The page only sorts them: which
 * instances exist, and which get traffic, is decided there.
 */
import { type InstanceJson, type LastResort, type ServiceJson, shownState } from "@x/serf/services";
import { isDrainTag, isStateTag, readServiceTag } from "@x/services/internal";
import { byName, type MemberView } from "./member-view.ts";

/** An instance, with the name of its service. */
export type InstanceView = InstanceJson & { readonly service: string };

/** The word that the page shows for an instance. */
export type DisplayState = ReturnType<typeof shownState>;

/**
 * - `down`: no instance gets traffic.
 * - `last-resort`: only instances that are not usable do.
 * - `degraded`: some are not usable, and not on purpose.
 */
export type ServiceHealth = "down" | "last-resort" | "degraded" | "healthy";

export interface ServiceView {
  readonly name: string;
  /** Members that have left do not count. */
  readonly instances: readonly InstanceView[];
  readonly usableCount: number;
  readonly lastResort: LastResort | undefined;
  readonly health: ServiceHealth;
  /** The instances that do not pass, the worst first. */
  readonly notPassing: readonly InstanceView[];
}

/** Where the requests of a service without a usable instance go, and why that may work. */
export const requestTargets: Readonly<
  Record<LastResort, { readonly who: string; readonly why: string }>
> = {
  held: {
    who: "flapping instances",
    why: "They keep failing and recovering, but are passing now.",
  },
  "failed-member": {
    who: "failed members",
    why: "The service may still be running there without its agent.",
  },
  "fail-open": { who: "critical instances", why: "They are configured with fail_open." },
};

const HEALTH_ORDER: readonly ServiceHealth[] = ["down", "last-resort", "degraded", "healthy"];
const FAULTS: readonly DisplayState[] = ["critical", "held", "failed"];
const STATE_ORDER: readonly DisplayState[] = [...FAULTS, "warning", "draining", "standby"];
/** Up to this number a card names each instance. */
export const NAMED_LIMIT = 4;

/** Immutable: after a change there is a new object. */
export class ServiceList {
  /** The worst off first. */
  readonly all: readonly ServiceView[];
  readonly #listed: readonly ServiceJson[];
  readonly #detailed: ReadonlyMap<string, ServiceJson>;
  readonly #byMember = new Map<string, InstanceView[]>();

  /** @param detailed - by name, the services for which outputs and drains were fetched. */
  constructor(listed: readonly ServiceJson[], detailed: ReadonlyMap<string, ServiceJson>) {
    this.#listed = listed;
    this.#detailed = detailed;
    const views = listed.map((service) => {
      const instances = withDetails(service, detailed.get(service.name));
      for (const instance of instances) {
        const others = this.#byMember.get(instance.name);
        if (others === undefined) this.#byMember.set(instance.name, [instance]);
        else others.push(instance);
      }
      return viewOf(service, instances);
    });
    this.all = views.filter(({ instances }) => instances.length > 0).sort(byUrgency);
  }

  /** The instances of one member. */
  on(member: string): readonly InstanceView[] {
    return this.#byMember.get(member) ?? [];
  }

  /** Takes a new list. The details of a service stay while any of its instances does not pass. */
  withList(listed: readonly ServiceJson[]): ServiceList {
    const kept = listed.filter(({ instances }) => instances.some(hasDetails));
    const names = new Set(kept.map(({ name }) => name));
    return new ServiceList(listed, new Map([...this.#detailed].filter(([key]) => names.has(key))));
  }

  withDetails(service: ServiceJson): ServiceList {
    return new ServiceList(this.#listed, new Map(this.#detailed).set(service.name, service));
  }
}

/** Whether the member of this instance can be asked why it does not pass, or since when. */
export function hasDetails({ state }: InstanceJson): boolean {
  return state === "warning" || state === "critical" || state === "draining";
}

/** What a service's card says about the instances that do not pass. */
export interface ServiceProblems {
  readonly named: readonly InstanceView[];
  /** How many others there are in each state, the worst first. */
  readonly unnamed: readonly { readonly state: DisplayState; readonly count: number }[];
}

/**
 * Names all instances that do not pass if they are few, and otherwise the first in each state. So
 * many failures never hide a drain, nor the output of a check.
 */
export function problemsOf({ notPassing }: ServiceView): ServiceProblems {
  if (notPassing.length <= NAMED_LIMIT) return { named: notPassing, unnamed: [] };
  const groups = STATE_ORDER.map((state) =>
    notPassing.filter((each) => shownState(each) === state),
  );
  return {
    // The second of two needs no more room than "and 1 more".
    named: groups.flatMap((group) => (group.length === 2 ? group : group.slice(0, 1))),
    unnamed: groups.flatMap(([first, ...others]) =>
      first !== undefined && others.length > 1
        ? [{ state: shownState(first), count: others.length }]
        : [],
    ),
  };
}

/** The tags of a member that say more than its instances do. */
export function otherTags(
  { tags }: MemberView,
  instances: readonly InstanceView[],
): readonly (readonly [string, string])[] {
  return Object.entries(tags).filter(([key, value]) => {
    if (isDrainTag(key)) return instances.length === 0;
    return key !== "role" && !isServiceTag(key, value);
  });
}

/** Whether a tag announces a service or its state. */
export function isServiceTag(key: string, value: string): boolean {
  return isStateTag(key) || readServiceTag(key, value) !== undefined;
}

/** Such as "web (green)"; only "web" if that is its id too. */
export function instanceLabel({ id, service }: InstanceView): string {
  return id === service ? service : `${service} (${id})`;
}

/** Tells an instance apart from the others of its service. */
export function instanceKey({ name, id }: InstanceJson): string {
  return JSON.stringify([name, id]);
}

/** Details count only while the instance has the state for which they were fetched. */
function withDetails(listed: ServiceJson, detailed: ServiceJson | undefined): InstanceView[] {
  const details = new Map(detailed?.instances.map((each) => [instanceKey(each), each]));
  return listed.instances.map((instance) => {
    const known = hasDetails(instance) ? details.get(instanceKey(instance)) : undefined;
    return { ...(known?.state === instance.state && known), ...instance, service: listed.name };
  });
}

function viewOf(service: ServiceJson, all: readonly InstanceView[]): ServiceView {
  const { name, usable: usableCount, last_resort: lastResort } = service;
  const instances = all.filter(({ state }) => state !== "left");
  const urgency = (instance: InstanceView): number => STATE_ORDER.indexOf(shownState(instance));
  const notPassing = instances
    .filter(({ state }) => state !== "passing")
    .sort((one, other) => urgency(one) - urgency(other) || byName(one.name, other.name));
  const isDegraded = notPassing.some((instance) => FAULTS.includes(shownState(instance)));
  let health: ServiceHealth = isDegraded ? "degraded" : "healthy";
  if (usableCount === 0) health = lastResort === undefined ? "down" : "last-resort";
  return { name, instances, usableCount, lastResort, health, notPassing };
}

function byUrgency(one: ServiceView, other: ServiceView): number {
  return (
    HEALTH_ORDER.indexOf(one.health) - HEALTH_ORDER.indexOf(other.health) ||
    one.usableCount / one.instances.length - other.usableCount / other.instances.length ||
    Math.sign(other.notPassing.length) - Math.sign(one.notPassing.length)
  );
}
