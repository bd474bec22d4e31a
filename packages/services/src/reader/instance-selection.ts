/**
 * The one rule that says which instances of a service get traffic.
 *
 * The usable ones do, and the doubtful among them only while there is no other. If none is usable, the first of these last resorts that has an instance applies:
 *
 * - `held`: instances that are held for flapping, and whose last check passed.
 * - `failed-member`: instances that were usable when their member failed. Its agent may be dead or
 *   cut off while the service works. `connection-test-planner.ts` decides which of them are listed.
 * - `fail-open`: critical instances with `failOpen`. Something that they share has probably failed.
 *
 * Drained instances, standbys and members that have left never get traffic.
 */
import type { Instance, TaggedMember } from "../instance/instance.ts";
import { compare, type Service } from "../announcement/instances-from-tags.ts";

/** How long another instance must have been usable before a failed one is forgotten, in milliseconds. */
export const REPLACED_MS = 30_000;

/** The reasons for falling back to unusable instances as a last resort. */
export const LAST_RESORTS = ["held", "failed-member", "fail-open"] as const;

/** A reason for falling back to unusable instances, from `LAST_RESORTS`. */
export type LastResort = (typeof LAST_RESORTS)[number];

/** A service in the catalogue. The object never changes: a change makes a new one. */
export interface CatalogueService<
  Member extends TaggedMember = TaggedMember,
> extends Service<Member> {
  /** All instances regardless of state, sorted by member name and then by ID. */
  readonly instances: readonly Instance<Member>[];
  /**
   * The instances that receive traffic, in the same order: the usable instances, or else the
   * `lastResort` fallback.
   */
  readonly serving: readonly Instance<Member>[];
  /** `undefined` unless `serving` has instances that are not usable. */
  readonly lastResort: LastResort | undefined;
}

/** Returns a human-readable clause that explains why traffic is falling back to a last resort. */
export function lastResortText(lastResort: LastResort): string {
  switch (lastResort) {
    case "held":
      return "instances that are held for flapping get traffic, since their last check passed";
    case "failed-member":
      return "instances on failed members get traffic, since they may still be running without their agents";
    case "fail-open":
      return "critical instances with fail_open get traffic";
  }
}

/** Why a usable instance is doubtful, as a sentence for people; empty if it is not. */
export function describeDoubt({ doubt }: Pick<Instance, "doubt">): string {
  if (doubt === undefined) return "";
  return doubt === "suspected"
    ? "its member is not responding"
    : "its member has announced a change, but has not sent the new service document";
}

/** The instances of a failed member that were usable until then. */
interface FailedMemberInstances<Member extends TaggedMember> {
  readonly failedMs: number;
  readonly instances: readonly Instance<Member>[];
}

/** One service. A change costs the same whatever its size; the list is sorted when it is read. */
export class ServiceTraffic<Member extends TaggedMember> {
  /** The name in lower case. */
  readonly key: string;
  readonly #isListed: (stranded: Instance<Member>) => boolean;
  readonly #byMember = new Map<string, readonly Instance<Member>[]>();
  readonly #byFailedMember = new Map<string, FailedMemberInstances<Member>>();
  /** With the doubtful ones. */
  #usableCount = 0;
  #heldCount = 0;
  #usableSinceMs = 0;
  /** No member in `#stranded` has failed earlier. */
  #earliestFailedMs = Infinity;
  #service: CatalogueService<Member> | undefined;

  /** @param isListed - whether an instance of a failed member may get traffic. */
  constructor(key: string, isListed: (stranded: Instance<Member>) => boolean) {
    this.key = key;
    this.#isListed = isListed;
  }

  get isEmpty(): boolean {
    return this.#byMember.size === 0;
  }

  /** Whether the instances of failed members are the best that it has. */
  get needsFailedMemberFallback(): boolean {
    return this.#usableCount + this.#heldCount === 0 && this.#byFailedMember.size > 0;
  }

  /** As `service.lastResort`, without sorting a service that has a usable instance. */
  get lastResort(): LastResort | undefined {
    return this.#usableCount > 0 ? undefined : this.service.lastResort;
  }

  get service(): CatalogueService<Member> {
    return (this.#service ??= this.#selectInstances());
  }

  /** When `forgetReplaced` is due; `Infinity` if never. */
  get forgetMs(): number {
    if (this.#usableCount === 0 || this.#byFailedMember.size === 0) return Infinity;
    return Math.max(this.#earliestFailedMs, this.#usableSinceMs) + REPLACED_MS;
  }

  /** Whether this member has failed, and its instances may be the last resort. */
  isFallbackMember(member: string): boolean {
    return this.#byFailedMember.has(member);
  }

  /** Whether an instance is in the last resort `failed-member`. */
  readonly lists = (instance: Instance<Member>): boolean =>
    this.#byFailedMember.has(instance.member.name) &&
    isFailed(instance) &&
    wouldBeUsable(instance) &&
    this.#isListed(instance);

  *stranded(): Generator<Instance<Member>> {
    for (const { instances } of this.#byFailedMember.values()) yield* instances;
  }

  /**
   * Replaces the instances of one member.
   *
   * @param times - `failedMs` is when the member failed, if its instances may be a last resort.
   */
  set(
    member: string,
    instances: readonly Instance<Member>[],
    { nowMs, failedMs }: { readonly nowMs: number; readonly failedMs: number | undefined },
  ): void {
    const before = this.#byMember.get(member) ?? [];
    const wasUsable = this.#usableCount > 0;
    this.#usableCount += instances.filter(isUsable).length - before.filter(isUsable).length;
    this.#heldCount += instances.filter(isHeld).length - before.filter(isHeld).length;
    if (instances.length > 0) this.#byMember.set(member, instances);
    else this.#byMember.delete(member);
    // While a member's document is late, its own port tag may have replaced its earlier instances.
    const hasJustFailed = before.some(isUsable) && instances.every(isFailed);
    const isForgotten =
      !hasJustFailed && before.some(isFailed) && !this.#byFailedMember.has(member);
    const stranded = instances.filter((each) => isFailed(each) && wouldBeUsable(each));
    if (failedMs === undefined || isForgotten || stranded.length === 0) {
      this.#byFailedMember.delete(member);
    } else {
      this.#byFailedMember.set(member, { failedMs, instances: stranded });
    }
    if (!wasUsable) this.#usableSinceMs = nowMs;
    this.#earliestFailedMs = Math.min(this.#earliestFailedMs, failedMs ?? Infinity);
    this.invalidate();
  }

  /** An old primary must not return. @returns the members that it has forgotten for that. */
  forgetReplaced(nowMs: number): readonly string[] {
    if (nowMs < this.forgetMs) return [];
    const forgotten: string[] = [];
    this.#earliestFailedMs = Infinity;
    for (const [member, { failedMs }] of this.#byFailedMember) {
      if (nowMs >= failedMs + REPLACED_MS) forgotten.push(member);
      else this.#earliestFailedMs = Math.min(this.#earliestFailedMs, failedMs);
    }
    for (const member of forgotten) this.#byFailedMember.delete(member);
    return forgotten;
  }

  /** Counts the time for which an instance has been usable from now. */
  restartUsableTime(nowMs: number): void {
    this.#usableSinceMs = nowMs;
  }

  /** The answers of `isListed` may have changed. */
  invalidate(): void {
    this.#service = undefined;
  }

  #selectInstances(): CatalogueService<Member> {
    const members = [...this.#byMember.keys()].sort(compare);
    const instances = members.flatMap((member) => this.#byMember.get(member) ?? []);
    // One instance must not rename a service that the others spell differently.
    const [name = this.key, other] = new Set(instances.map(({ service }) => service));
    const usable = mostTrusted(instances);
    const service = {
      name: other === undefined ? name : this.key,
      instances,
      usableCount: usable.length,
    };
    if (usable.length > 0) return { ...service, serving: usable, lastResort: undefined };
    const rules = [
      ["held", isHeld],
      ["failed-member", this.lists],
      ["fail-open", failsOpen],
    ] as const;
    for (const [lastResort, applies] of rules) {
      const serving = instances.filter(applies);
      if (serving.length > 0) return { ...service, serving, lastResort };
    }
    return { ...service, serving: [], lastResort: undefined };
  }
}

/** The usable ones of these instances: without the doubtful ones, if that leaves any. */
export function mostTrusted<Each extends Instance>(instances: readonly Each[]): readonly Each[] {
  const usable = instances.filter(isUsable);
  const trusted = usable.filter(({ doubt }) => doubt === undefined);
  return trusted.length > 0 ? trusted : usable;
}

/** Whether it would be usable if its member were alive. */
export function wouldBeUsable({ check, drainReason }: Instance): boolean {
  return check !== "critical" && drainReason === undefined;
}

function isUsable(instance: Instance): boolean {
  return instance.isUsable;
}

function isFailed({ state }: Instance): boolean {
  return state === "failed";
}

function isHeld({ state, withheld }: Instance): boolean {
  return state === "critical" && withheld === "held";
}

function failsOpen({ state, withheld, failOpen }: Instance): boolean {
  return failOpen && state === "critical" && withheld !== "standby";
}
