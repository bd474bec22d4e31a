/**
 * Indexes members by their DNS names under one subdomain, such as `node.serf.`.
 *
 * A key is a name's labels in lower case, joined with dots. The two labels `web` and `1` therefore
 * have the same key as the single label `web.1`. The index is updated incrementally, so the cost of
 * a change does not depend on the cluster size.
 */
import { type ClusterCatalogue, type ClusterMember, sortMembers } from "../agent/cluster-agent.ts";

const NO_MEMBERS: readonly ClusterMember[] = [];

interface Group {
  readonly members: Map<string, ClusterMember>;
  sorted: readonly ClusterMember[] | undefined;
}

export class MemberNameIndex {
  readonly #catalogue: ClusterCatalogue;
  readonly #namesOf: (member: ClusterMember) => readonly string[];
  readonly #groups = new Map<string, Group>();
  /**
   * How many indexed names exist below each parent name. For example, `a.b` counts towards `b`. A
   * name with other names below it must not get NXDOMAIN, even if it has no records of its own (an
   * empty non-terminal). Source: RFC 8020.
   */
  readonly #parents = new Map<string, number>([["", Number.POSITIVE_INFINITY]]);
  readonly #namesByMember = new Map<string, ReadonlySet<string>>();
  /** Unsubscribes from the catalogue. */
  readonly close: () => void;

  constructor(catalogue: ClusterCatalogue, namesOf: (member: ClusterMember) => readonly string[]) {
    this.#catalogue = catalogue;
    this.#namesOf = namesOf;
    for (const { name } of catalogue.members()) this.#indexMember(name);
    this.close = catalogue.subscribe(({ members }) => {
      for (const name of members) this.#indexMember(name);
    });
  }

  /**
   * Returns the members that are indexed under a DNS name, sorted by member name. The same array is
   * returned until one of those members changes.
   *
   * @param name - relative to the subdomain. An empty string is the subdomain itself.
   * @returns `undefined` if the name does not exist.
   */
  find(name: string): readonly ClusterMember[] | undefined {
    const group = this.#groups.get(name);
    if (group === undefined) return this.#parents.has(name) ? NO_MEMBERS : undefined;
    return (group.sorted ??= sortMembers([...group.members.values()]));
  }

  #indexMember(memberName: string): void {
    for (const name of this.#namesByMember.get(memberName) ?? []) this.#remove(name, memberName);
    this.#namesByMember.delete(memberName);
    const member = this.#catalogue.member(memberName);
    if (member === undefined) return;
    const names = new Set(this.#namesOf(member).map((name) => name.toLowerCase()));
    this.#namesByMember.set(memberName, names);
    for (const name of names) this.#add(name, member);
  }

  #add(name: string, member: ClusterMember): void {
    const members = this.#groups.get(name)?.members ?? new Map<string, ClusterMember>();
    if (members.size === 0) this.#countInParents(name, 1);
    this.#groups.set(name, { members: members.set(member.name, member), sorted: undefined });
  }

  #remove(name: string, memberName: string): void {
    const group = this.#groups.get(name);
    if (group === undefined) return;
    group.members.delete(memberName);
    group.sorted = undefined;
    if (group.members.size > 0) return;
    this.#groups.delete(name);
    this.#countInParents(name, -1);
  }

  #countInParents(name: string, step: number): void {
    for (let dot = name.indexOf("."); dot >= 0; dot = name.indexOf(".", dot + 1)) {
      const parent = name.slice(dot + 1);
      const count = (this.#parents.get(parent) ?? 0) + step;
      if (count === 0) this.#parents.delete(parent);
      else this.#parents.set(parent, count);
    }
  }
}
