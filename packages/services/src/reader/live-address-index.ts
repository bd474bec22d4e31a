/** Where the living members and their instances are, so that a dead machine's successor gets none of its traffic. */
import { type Instance, memberHost, memberPort, type TaggedMember } from "../instance/instance.ts";

/** A living member with its instances. */
export interface LiveMember {
  readonly member: TaggedMember;
  readonly instances: readonly Instance[];
}

/** The living members by each address that they or their instances have. */
export class LiveAddressIndex {
  readonly #byName = new Map<string, LiveMember>();
  readonly #byHost = new Map<string, Set<LiveMember>>();

  /** @param liveMember - `undefined` if the member is not alive. */
  set(name: string, liveMember: LiveMember | undefined): void {
    const before = this.#byName.get(name);
    for (const host of before === undefined ? [] : hostsOf(before)) {
      const residents = this.#byHost.get(host);
      if (before) residents?.delete(before);
      if (residents?.size === 0) this.#byHost.delete(host);
    }
    if (liveMember === undefined) return void this.#byName.delete(name);
    this.#byName.set(name, liveMember);
    for (const host of hostsOf(liveMember)) {
      this.#byHost.set(host, (this.#byHost.get(host) ?? new Set()).add(liveMember));
    }
  }

  /** Whether another living member has the address and port of this instance's member, or of the instance itself. */
  isTaken({ member, ownAddress, port }: Instance): boolean {
    const others = (host: string): readonly LiveMember[] =>
      [...(this.#byHost.get(host) ?? [])].filter((each) => each.member.name !== member.name);
    const [host, gossipPort] = [memberHost(member), memberPort(member)];
    const hasMember = (other: LiveMember): boolean =>
      memberHost(other.member) === host && memberPort(other.member) === gossipPort;
    const hasInstance = (other: LiveMember): boolean =>
      other.instances.some((each) => each.host === ownAddress && each.port === port);
    return (
      (gossipPort !== undefined && others(host).some(hasMember)) ||
      (ownAddress !== undefined && others(ownAddress).some(hasInstance))
    );
  }
}

function hostsOf({ member, instances }: LiveMember): ReadonlySet<string> {
  return new Set([memberHost(member), ...instances.map(({ host }) => host)]);
}
