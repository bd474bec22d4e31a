/**
 * Takes members and their documents, and says for each service which instances get traffic.
 *
 * Every reader asks it: DNS, templates, HTTP, metrics, commands and programs. It has no socket and no
 * clock. Its driver fetches `missingDocuments`, makes the `wantedTries`, and tells it the results.
 * One member's change touches only that member's services, however large the cluster is.
 *
 * Read `traffic-rule.ts` next.
 */
import { ConnectionTries, TRIED_LIMIT } from "./connection-tries.ts";
import { DocumentShelf, type MissingDocument } from "./document-shelf.ts";
import { type Instance, type TaggedMember } from "./instance.ts";
import { decodeDocument } from "./service-document.ts";
import {
  compare,
  type Listing,
  listedInstances,
  NO_LISTING,
  outdatedListing,
  portTagInstances,
} from "./service-instances.ts";
import { type DocumentTag, readDocumentTag } from "./state-tags.ts";
import { type CatalogueService, type LastResort, ServiceEntry } from "./traffic-rule.ts";

/** How long after its failure a member may serve as the last resort, in milliseconds. */
export const LAST_RESORT_MS = 3_600_000;

/** What one call has changed. */
export interface CatalogueChange {
  /** In lower case. A service changes with any record of its members, and with its last resort. */
  readonly services: ReadonlySet<string>;
  /** The names of the members that came, went, or whose record or instances are new. */
  readonly members: ReadonlySet<string>;
}

/** The catalogue for those who only read it. Lists are the same objects until they change. */
export interface CatalogueView<Member extends TaggedMember = TaggedMember> {
  /** The name of the reader's own member; empty if there is none. */
  readonly self: string;
  /** Grows with every change. */
  readonly revision: number;
  /** Whether every other member is gone or suspected, so that the reader may be cut off. */
  readonly isAlone: boolean;
  /** The alive members that the own agent suspects. They are in no `CatalogueChange`. */
  readonly suspects: ReadonlySet<string>;
  /** Capitals make no difference. @returns `undefined` if no member has an instance of it. */
  service(name: string): CatalogueService<Member> | undefined;
  /** Sorted by name. */
  services(): readonly CatalogueService<Member>[];
  /** In lower case, in any order. This costs less than `services`. */
  serviceNames(): Iterable<string>;
  member(name: string): Member | undefined;
  /** In any status, sorted by name. */
  members(): readonly Member[];
  /** Sorted by service, then by id. */
  instancesOn(member: string): readonly Instance<Member>[];
  /** While `isAlone`: the members that failed in the last hour, by name. They may well be alive. */
  presumedAlive(): readonly Member[];
  /** The members that announce these have their former instances, or those of their port tags. */
  missingDocuments(): Iterable<MissingDocument>;
  /** Calls the listener after each change. @returns a function that ends this. */
  subscribe(listener: (change: CatalogueChange) => void): () => void;
}

interface MemberEntry<Member extends TaggedMember> {
  readonly member: Member;
  /** The hash that it announces. `listing` may still be of an earlier one. */
  readonly hash: string | undefined;
  readonly listing: Listing;
  readonly instances: readonly Instance<Member>[];
}

/** All services of a cluster, and which instances get traffic. Every `nowMs` is monotonic milliseconds. */
export class Catalogue<
  Member extends TaggedMember = TaggedMember,
> implements CatalogueView<Member> {
  readonly #members = new Map<string, MemberEntry<Member>>();
  readonly #services = new Map<string, ServiceEntry<Member>>();
  readonly #fetchesDocuments: boolean;
  readonly #shelf = new DocumentShelf();
  readonly #tries: ConnectionTries<Member>;
  readonly #alive = new Set<string>();
  /** When members were first seen as failed, the earliest first, for `LAST_RESORT_MS`. */
  readonly #failedMs = new Map<string, number>();
  readonly #listeners = new Set<(change: CatalogueChange) => void>();
  #change = { services: new Set<string>(), members: new Set<string>() };
  #self = "";
  #suspects: ReadonlySet<string> = new Set();
  #isAlone = false;
  #revision = 0;
  #sortedMembers: readonly Member[] | undefined;
  #sortedServices: readonly CatalogueService<Member>[] | undefined;

  /** @param driver - what its driver does. By default nothing, and port tags count at once. */
  constructor(driver: { readonly fetchesDocuments?: boolean; readonly makesTries?: boolean } = {}) {
    const { fetchesDocuments = false, makesTries = false } = driver;
    this.#fetchesDocuments = fetchesDocuments;
    this.#tries = new ConnectionTries(makesTries ? TRIED_LIMIT : 0);
  }

  get self(): string {
    return this.#self;
  }

  get revision(): number {
    return this.#revision;
  }

  get isAlone(): boolean {
    return this.#isAlone;
  }

  get suspects(): ReadonlySet<string> {
    return this.#suspects;
  }

  service(name: string): CatalogueService<Member> | undefined {
    return this.#services.get(name.toLowerCase())?.service;
  }

  services(): readonly CatalogueService<Member>[] {
    this.#sortedServices ??= Array.from(this.#services.values(), (e) => e.service).sort(byName);
    return this.#sortedServices;
  }

  serviceNames(): Iterable<string> {
    return this.#services.keys();
  }

  member(name: string): Member | undefined {
    return this.#members.get(name)?.member;
  }

  members(): readonly Member[] {
    this.#sortedMembers ??= Array.from(this.#members.values(), (e) => e.member).sort(byName);
    return this.#sortedMembers;
  }

  instancesOn(member: string): readonly Instance<Member>[] {
    return this.#members.get(member)?.instances ?? [];
  }

  presumedAlive(): readonly Member[] {
    const names = this.#isAlone ? [...this.#failedMs.keys()] : [];
    return names.flatMap((name) => this.member(name) ?? []).sort(byName);
  }

  missingDocuments(): Iterable<MissingDocument> {
    return this.#shelf.missing;
  }

  subscribe(listener: (change: CatalogueChange) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** The last resort that a service has now. This costs less than `service`. */
  lastResortOf(name: string): LastResort | undefined {
    return this.#services.get(name.toLowerCase())?.lastResort;
  }

  /** The bytes of a document that a member announces; empty if they are not here. */
  documentBytes(hash: string): Uint8Array {
    return this.#shelf.bytesOf(hash);
  }

  /** The instances to which the driver should try a TCP connection, now and then again. */
  wantedTries(): Iterable<Instance<Member>> {
    return this.#tries.wanted;
  }

  /** When `handleTimeout` is due; `Infinity` if never. */
  nextDeadlineMs(): number {
    const [failedMs = Number.POSITIVE_INFINITY] = this.#failedMs.values();
    return failedMs + LAST_RESORT_MS;
  }

  /** Takes in what the reader's agent knows now. Records that say nothing new cost little. */
  update(news: MemberNews<Member>, nowMs: number): void {
    const { members = [], isComplete = false, removed = [] } = news;
    this.#self = news.self ?? this.#self;
    const given = new Set<string>();
    for (const member of members) {
      given.add(member.name);
      if (!isEqual(member, this.member(member.name))) this.#read(member, nowMs);
    }
    for (const name of isComplete ? this.#members.keys() : removed) {
      if (!given.has(name)) this.#remove(name, nowMs);
    }
    if (news.suspects !== undefined) this.#setSuspects(new Set(news.suspects));
    this.#publish();
  }

  /**
   * Takes in the bytes of a document. The caller has compared them with the hash.
   *
   * @returns why it is refused, if it is.
   */
  addDocument(hash: string, bytes: Uint8Array, nowMs: number): string | undefined {
    let members: Iterable<string>;
    try {
      members = this.#shelf.add(hash, decodeDocument(bytes), bytes);
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      this.giveUpOn(hash, error.message, nowMs);
      return error.message;
    }
    this.#readAgain(members, nowMs);
    return undefined;
  }

  /**
   * Lets the port tags of the members that announce this hash count, until `addDocument` brings it.
   *
   * @param refusal - why it cannot be used; `undefined` if it has only not arrived. The members then
   *   also keep the instances of their former documents.
   */
  giveUpOn(hash: string, refusal: string | undefined, nowMs: number): void {
    this.#readAgain(this.#shelf.giveUp(hash, refusal), nowMs);
  }

  /** One of `wantedTries` has failed. */
  noteFailedTry(instance: Instance<Member>): void {
    this.#tries.noteFailure(instance);
    this.#publish();
  }

  /** Ends last resorts that have lasted an hour. Calling it early is harmless. */
  handleTimeout(nowMs: number): void {
    const expired: string[] = [];
    for (const [name, failedMs] of this.#failedMs) {
      if (nowMs < failedMs + LAST_RESORT_MS) break;
      this.#failedMs.delete(name);
      expired.push(name);
    }
    this.#readAgain(expired, nowMs);
  }

  #readAgain(names: Iterable<string>, nowMs: number): void {
    for (const member of [...names].flatMap((name) => this.member(name) ?? [])) {
      this.#read(member, nowMs);
    }
    this.#publish();
  }

  #read(member: Member, nowMs: number): void {
    const { name, status } = member;
    const before = this.#members.get(name);
    const tag = readDocumentTag(member.tags);
    if (before?.hash !== undefined && before.hash !== tag?.hash) {
      this.#shelf.release(before.hash, name);
    }
    const listing = this.#listingOf(member, tag, before?.listing ?? NO_LISTING);
    if (status === "alive") this.#alive.add(name);
    else this.#alive.delete(name);
    if (status !== "failed") this.#failedMs.delete(name);
    else if (before?.member.status !== "failed") this.#failedMs.set(name, nowMs);
    const instances = listedInstances(member, listing);
    this.#members.set(name, { member, hash: tag?.hash, listing, instances });
    if (member !== before?.member) this.#sortedMembers = undefined;
    this.#replaceInstances(name, before?.instances ?? [], nowMs);
  }

  #listingOf(member: Member, tag: DocumentTag | undefined, old: Listing): Listing {
    const inPortTags = portTagInstances(member);
    if (tag === undefined) return { ...NO_LISTING, inPortTags };
    const { document, refusal, isOverdue } = this.#shelf.hold(tag.hash, member.name);
    if (document !== undefined) return { document, states: tag.states, inPortTags };
    if (refusal !== undefined) return { ...NO_LISTING, inPortTags };
    const outdated = outdatedListing(old, { states: tag.states, inPortTags });
    const isExpected = this.#fetchesDocuments && !isOverdue && member.status === "alive";
    return isExpected ? outdated : { ...outdated, inPortTags };
  }

  #remove(name: string, nowMs: number): void {
    const before = this.#members.get(name);
    if (before === undefined) return;
    if (before.hash !== undefined) this.#shelf.release(before.hash, name);
    for (const table of [this.#members, this.#alive, this.#failedMs]) table.delete(name);
    this.#sortedMembers = undefined;
    this.#replaceInstances(name, before.instances, nowMs);
  }

  #replaceInstances(member: string, before: readonly Instance<Member>[], nowMs: number): void {
    const groups = new Map<string, Instance<Member>[]>(before.map((each) => [keyOf(each), []]));
    for (const instance of this.instancesOn(member)) {
      const group = groups.get(keyOf(instance)) ?? [];
      group.push(instance);
      groups.set(keyOf(instance), group);
    }
    for (const [key, instances] of groups) {
      const entry = this.#services.get(key) ?? new ServiceEntry(key, this.#tries.isListed);
      entry.set(member, instances, { nowMs, failedMs: this.#failedMs.get(member) });
      if (entry.isEmpty) this.#services.delete(key);
      else this.#services.set(key, entry);
      this.#tries.note(entry);
      this.#change.services.add(key);
    }
    this.#change.members.add(member);
  }

  #setSuspects(suspects: ReadonlySet<string>): void {
    const isKnown = (name: string): boolean => this.#suspects.has(name);
    if (suspects.size === this.#suspects.size && [...suspects].every(isKnown)) return;
    this.#suspects = suspects;
  }

  /** A reader that is cut off sees the others fail one by one, so the suspected ones count too. */
  #seesNobody(): boolean {
    for (const name of this.#alive) {
      if (name !== this.#self && !this.#suspects.has(name)) return false;
    }
    return this.#self !== "";
  }

  #publish(): void {
    const change = this.#change;
    const wasAlone = this.#isAlone;
    this.#isAlone = this.#seesNobody();
    for (const entry of this.#tries.settle({ isAlone: this.#isAlone })) {
      entry.reconsider();
      change.services.add(entry.key);
    }
    const isPresumptionNew = wasAlone !== this.#isAlone && this.#failedMs.size > 0;
    if (change.services.size + change.members.size === 0 && !isPresumptionNew) return;
    this.#change = { services: new Set(), members: new Set() };
    this.#revision += 1;
    if (change.services.size > 0) this.#sortedServices = undefined;
    for (const listener of this.#listeners) listener(change);
  }
}

/** What a reader's agent knows of members. What is left out stays as it was. */
export interface MemberNews<Member extends TaggedMember = TaggedMember> {
  /** The name of the agent's own member. */
  readonly self?: string | undefined;
  /** Members that may be new or changed. */
  readonly members?: Iterable<Member> | undefined;
  /** Whether `members` has them all, so that the others are removed. */
  readonly isComplete?: boolean | undefined;
  /** The names of members that the agent has forgotten. */
  readonly removed?: Iterable<string> | undefined;
  /** The names of all members that it suspects. */
  readonly suspects?: Iterable<string> | undefined;
}

/** A catalogue of these members by their port tags, in which failed members get no traffic. */
export function portTagCatalogue<Member extends TaggedMember>(
  members: Iterable<Member>,
): Catalogue<Member> {
  const catalogue = new Catalogue<Member>();
  catalogue.update({ members }, 0);
  return catalogue;
}

/** The services that the port tags of these members show, sorted by name. */
export function servicesOf<Member extends TaggedMember>(
  members: readonly Member[],
): readonly Pick<CatalogueService<Member>, "name" | "instances" | "usableCount">[] {
  const services = portTagCatalogue(members).services();
  return services.map(({ name, instances, usableCount }) => ({ name, instances, usableCount }));
}

function keyOf({ service }: Instance): string {
  return service.toLowerCase();
}

function byName(left: { readonly name: string }, right: { readonly name: string }): number {
  return compare(left.name, right.name);
}

/** Compares plain data. HashiCorp's agent sends the tags of a member in another order each time. */
function isEqual(left: unknown, right: unknown): boolean {
  if (left === right) return true;
  if (typeof left !== "object" || typeof right !== "object" || !left || !right) return false;
  const entries = Object.entries(left);
  return (
    entries.length === Object.keys(right).length &&
    entries.every(([key, value]) => isEqual(value, Reflect.get(right, key)))
  );
}
