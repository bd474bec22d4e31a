/** The instances of all members by their service, and the tries that their last resorts need. */
import { compare } from "../announcement/service-instances.ts";
import type { Instance, TaggedMember } from "../instance/instance.ts";
import { ConnectionTries } from "./connection-tries.ts";
import { Deadlines } from "./deadlines.ts";
import { LivingAddresses } from "./living-addresses.ts";
import { type CatalogueService, ServiceTraffic } from "./traffic-rule.ts";

/** A change that is being collected. */
export interface GrowingChange {
  readonly services: Set<string>;
  readonly members: Set<string>;
}

/** One member's instances, before and after a change. */
export interface Replacement<Member extends TaggedMember> {
  readonly name: string;
  /** `undefined` if it is gone. */
  readonly member: Member | undefined;
  readonly before: readonly Instance<Member>[];
  readonly instances: readonly Instance<Member>[];
  /** When it has failed, if its instances of this service may be a last resort. */
  readonly failedMsFor: (service: string) => number | undefined;
}

/** All services. Their keys are their names in lower case. */
export class ServiceTable<Member extends TaggedMember> {
  readonly tries: ConnectionTries<Member>;
  readonly #services = new Map<string, ServiceTraffic<Member>>();
  readonly #living = new LivingAddresses();
  readonly #forgetting = new Deadlines();
  #sorted: readonly CatalogueService<Member>[] | undefined;
  #instanceCount = 0;

  /** @param triedLimit - 0 for a reader that makes no tries. */
  constructor(triedLimit: number, isRefused: (instance: Instance<Member>) => boolean) {
    this.tries = new ConnectionTries(triedLimit, {
      isTaken: (instance) => this.#living.isTaken(instance),
      isRefused,
    });
  }

  get instanceCount(): number {
    return this.#instanceCount;
  }

  /** When `forgetReplaced` is due. */
  get nextMs(): number {
    return this.#forgetting.nextMs;
  }

  keys(): Iterable<string> {
    return this.#services.keys();
  }

  find(name: string): ServiceTraffic<Member> | undefined {
    return this.#services.get(name.toLowerCase());
  }

  /** Whether this instance of a failed member gets traffic. */
  isLastResort(instance: Instance<Member>): boolean {
    const traffic = this.find(instance.service);
    return traffic?.needsStranded === true && traffic.lists(instance);
  }

  /** The services, in lower case, for which these instances of one member are no last resort any more. */
  forgottenAmong(instances: readonly Instance<Member>[]): readonly string[] {
    const usable = new Set(instances.filter(({ isUsable }) => isUsable).map(keyOf));
    return instances
      .filter(
        ({ state, service, member }) =>
          state === "failed" && !this.find(service)?.isStranded(member.name),
      )
      .map(keyOf)
      .filter((key) => !usable.has(key));
  }

  sorted(): readonly CatalogueService<Member>[] {
    this.#sorted ??= Array.from(this.#services.values(), ({ service }) => service).sort(
      (left, right) => compare(left.name, right.name),
    );
    return this.#sorted;
  }

  replace(replacement: Replacement<Member>, change: GrowingChange, nowMs: number): void {
    const { name, member, before, instances, failedMsFor } = replacement;
    const groups = new Map<string, Instance<Member>[]>(before.map((each) => [keyOf(each), []]));
    for (const instance of instances) {
      const key = keyOf(instance);
      if (groups.get(key)?.push(instance) === undefined) groups.set(key, [instance]);
    }
    for (const [key, own] of groups) {
      const traffic = this.#services.get(key) ?? new ServiceTraffic(key, this.tries.isListed);
      for (const forgotten of traffic.forgetReplaced(nowMs)) change.members.add(forgotten);
      traffic.set(name, own, { nowMs, failedMs: failedMsFor(key) });
      if (traffic.isEmpty) this.#services.delete(key);
      else this.#services.set(key, traffic);
      this.#forgetting.set(key, traffic.forgetMs);
      this.tries.note(traffic);
      change.services.add(key);
    }
    this.#instanceCount += instances.length - before.length;
    this.#living.set(name, member?.status === "alive" ? { member, instances } : undefined);
    this.tries.noteChange();
    if (groups.size > 0) this.#sorted = undefined;
    change.members.add(name);
  }

  /** Forgets the failed instances that others have replaced for long enough. No list changes by that. */
  forgetReplaced(change: GrowingChange, nowMs: number): void {
    if (nowMs < this.#forgetting.nextMs) return;
    for (const key of this.#forgetting.take(nowMs)) {
      const traffic = this.#services.get(key);
      for (const forgotten of traffic?.forgetReplaced(nowMs) ?? []) change.members.add(forgotten);
      this.#forgetting.set(key, traffic?.forgetMs ?? Infinity);
    }
  }

  /** The reader has heard nothing for a while, so it does not know for how long an instance has been usable. */
  restartUsableTimes(nowMs: number): void {
    for (const traffic of this.#services.values()) traffic.restartUsableTime(nowMs);
  }

  /** Chooses the tries anew. */
  settle(reader: { readonly isAlone: boolean }, change: GrowingChange): void {
    for (const traffic of this.tries.settle(reader)) {
      traffic.reconsider();
      change.services.add(traffic.key);
      this.#sorted = undefined;
    }
  }
}

function keyOf({ service }: Instance): string {
  return service.toLowerCase();
}
