/** Which services the members of a cluster offer, and which of them may get traffic. */
import type { Tags } from "../member.ts";
import {
  type CheckState,
  drainReason,
  isSameService,
  readPort,
  readServiceTag,
} from "./service-tags.ts";

/** Any record of a member: that of the library, of the RPC client or of the HTTP API. */
export interface TaggedMember {
  readonly name: string;
  readonly status: string;
  readonly tags: Tags;
}

/** Every state that an instance can show, from the best to the worst. */
export const INSTANCE_STATES = [
  "passing",
  "warning",
  "critical",
  "draining",
  "failed",
  "left",
] as const;

/** The first that applies: `failed` or `left`, `draining`, then the state of the check. */
export type InstanceState = (typeof INSTANCE_STATES)[number];

/** One service on one member. */
export interface ServiceInstance<Member extends TaggedMember = TaggedMember> {
  readonly service: string;
  readonly member: Member;
  /** `undefined` for a tag `role` without a valid tag `port`. */
  readonly port: number | undefined;
  readonly state: InstanceState;
  /** What its check said last, also while `state` is another one. */
  readonly check: CheckState;
  /** Whether it may get new traffic: `state` is `passing` or `warning`. */
  readonly isUsable: boolean;
  /** `undefined` if it is not drained. */
  readonly drainReason: string | undefined;
}

/** A service with its instances in every state. */
export interface Service<Member extends TaggedMember = TaggedMember> {
  readonly name: string;
  /** Sorted by the name of the member. */
  readonly instances: readonly ServiceInstance<Member>[];
  readonly usableCount: number;
}

/** Whether the operator has drained the whole member. */
export function isDrained(member: Pick<TaggedMember, "tags">): boolean {
  return drainReason(member.tags) !== undefined;
}

/**
 * The services of one member, sorted by name. A tag `role` is a service without a check, at the
 * port of the tag `port`, unless a tag `service.NAME` has the same name.
 */
export function instancesOf<Member extends TaggedMember>(
  member: Member,
): readonly ServiceInstance<Member>[] {
  const { tags } = member;
  const offers: { name: string; port: number | undefined; check: CheckState }[] = Object.entries(
    tags,
  ).flatMap(([tag, value]) => readServiceTag(tag, value) ?? []);
  const role = tags["role"] ?? "";
  if (role !== "" && !offers.some(({ name }) => isSameService(name, role))) {
    offers.push({ name: role, port: readPort(tags["port"] ?? ""), check: "passing" });
  }
  return offers.sort(byName).map(({ name, port, check }) => {
    const reason = drainReason(tags, name);
    const state = absenceOf(member) ?? (reason === undefined ? check : "draining");
    const isUsable = state === "passing" || state === "warning";
    return { service: name, member, port, state, check, isUsable, drainReason: reason };
  });
}

/** The services of all these members, sorted by name. */
export function servicesOf<Member extends TaggedMember>(
  members: readonly Member[],
): readonly Service<Member>[] {
  const groups = new Map<string, ServiceInstance<Member>[]>();
  for (const instance of members.toSorted(byName).flatMap(instancesOf)) {
    const group = groups.get(instance.service);
    if (group === undefined) groups.set(instance.service, [instance]);
    else group.push(instance);
  }
  return Array.from(groups, ([name, instances]) => {
    return { name, instances, usableCount: instances.filter((each) => each.isUsable).length };
  }).sort(byName);
}

function absenceOf({ status }: TaggedMember): "failed" | "left" | undefined {
  if (status === "alive") return undefined;
  return status === "leaving" || status === "left" ? "left" : "failed";
}

function byName(left: { readonly name: string }, right: { readonly name: string }): number {
  return Number(left.name > right.name) - Number(left.name < right.name);
}
