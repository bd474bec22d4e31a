/**
 * Decides which instances of failed members are tried with a TCP connection, and which are listed.
 *
 * An instance is listed while it is tried, until a try fails. So a service whose agents are dead
 * keeps its traffic, and a dead machine loses it. A reader that sees no other member may be cut off
 * itself, and a try would prove nothing: it lists all at which none has failed.
 */
import { addressBytes } from "@x/swim/wire/internal";
import { isIpAddress } from "../instance/instance-fields.ts";
import { type Instance, memberHost, type TaggedMember } from "../instance/instance.ts";
import type { ServiceTraffic } from "./instance-selection.ts";

/** How many instances a reader tries at most. */
export const TESTED_INSTANCE_LIMIT = 64;

/** What speaks against trying an instance. */
export interface TestExclusions<Member extends TaggedMember> {
  /** A living member has its address now. A try would reach that one. */
  readonly isTaken: (instance: Instance<Member>) => boolean;
  /** A try has failed. */
  readonly isRefused: (instance: Instance<Member>) => boolean;
}

/** Which instances of failed members are being tried. */
export class ConnectionTestPlanner<Member extends TaggedMember> {
  /** The services that have nothing better. */
  readonly #servicesNeedingFallback = new Set<ServiceTraffic<Member>>();
  readonly #limit: number;
  readonly #exclusions: TestExclusions<Member>;
  #wanted: ReadonlyMap<Instance<Member>, ServiceTraffic<Member>> = new Map();
  #isAlone = false;
  #isPlanCurrent = true;

  /** @param limit - 0 for a reader that makes no tries. */
  constructor(limit: number, exclusions: TestExclusions<Member>) {
    this.#exclusions = exclusions;
    this.#limit = limit;
  }

  get wanted(): Iterable<Instance<Member>> {
    return this.#wanted.keys();
  }

  readonly isListed = (instance: Instance<Member>): boolean =>
    this.#isAlone ? !this.#exclusions.isRefused(instance) : this.#wanted.has(instance);

  /** Takes in a change of a service. */
  noteService(entry: ServiceTraffic<Member>): void {
    if (entry.needsFailedMemberFallback) this.#servicesNeedingFallback.add(entry);
    else if (!this.#servicesNeedingFallback.delete(entry)) return;
    this.#isPlanCurrent = false;
  }

  /** The obstacles may have changed. */
  invalidate(): void {
    if (this.#servicesNeedingFallback.size > 0) this.#isPlanCurrent = false;
  }

  /** Chooses anew after the notes. @returns the services whose lists have changed by that. */
  replan({ isAlone }: { readonly isAlone: boolean }): ReadonlySet<ServiceTraffic<Member>> {
    const changed = new Set(isAlone === this.#isAlone ? [] : this.#servicesNeedingFallback);
    if (this.#isPlanCurrent && isAlone === this.#isAlone) return changed;
    const before = this.#wanted;
    this.#wanted = isAlone ? new Map() : this.#choose();
    this.#isAlone = isAlone;
    this.#isPlanCurrent = true;
    for (const [instance, entry] of [...before, ...this.#wanted]) {
      if (before.has(instance) !== this.#wanted.has(instance)) changed.add(entry);
    }
    return changed;
  }

  /** The services take turns, so that a large one leaves tries for the others. */
  #choose(): ReadonlyMap<Instance<Member>, ServiceTraffic<Member>> {
    const wanted = new Map<Instance<Member>, ServiceTraffic<Member>>();
    const turns = Array.from(
      this.#servicesNeedingFallback,
      (entry) => [entry, this.#candidates(entry)] as const,
    );
    for (const [entry, candidates] of turns) {
      if (wanted.size === this.#limit) break;
      const next = candidates.next();
      if (next.done === true) continue;
      wanted.set(next.value, entry);
      turns.push([entry, candidates]);
    }
    return wanted;
  }

  *#candidates(entry: ServiceTraffic<Member>): Generator<Instance<Member>> {
    const { isRefused, isTaken } = this.#exclusions;
    for (const instance of entry.stranded()) {
      const { port, host, member } = instance;
      const canBeTried =
        port !== undefined && (host === memberHost(member) || !isLocalOrLinkLocal(host));
      if (canBeTried && !isRefused(instance) && !isTaken(instance)) yield instance;
    }
  }
}

/**
 * Whether a host means the reader's own machine or link, whoever the reader is. A member must not be
 * able to make every reader connect there.
 */
export function isLocalOrLinkLocal(host: string): boolean {
  if (!isIpAddress(host)) return /(?:^|\.)localhost\.?$/i.test(host);
  const bytes = addressBytes(host);
  const isMapped =
    bytes.length === 16 && bytes.subarray(0, 12).every((byte, at) => byte === (at < 10 ? 0 : 255));
  const [first = 0, second = 0, ...rest] = isMapped ? bytes.subarray(12) : bytes;
  if (rest.length === 2) return first === 0 || first === 127 || (first === 169 && second === 254);
  // `::` and `::1`, or fe80::/10.
  return bytes.subarray(0, 15).every((byte) => byte === 0) || (first === 0xfe && second >> 6 === 2);
}
