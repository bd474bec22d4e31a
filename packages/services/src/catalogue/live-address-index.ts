/**
 * Detects address reuse, so that fallback traffic for a failed member is not sent to a new machine
 * that has taken over its address.
 */
import { type Instance, memberHost, memberPort, type TaggedMember } from "../instance/instance.ts";

/** A live member and its instances. */
interface LiveMember {
  readonly member: TaggedMember;
  readonly instances: readonly Instance[];
}

/** Indexes live members by their own address and by the addresses of their instances. */
export class LiveAddressIndex {
  readonly #byName = new Map<string, LiveMember>();
  readonly #byHost = new Map<string, Set<LiveMember>>();

  /** Updates a member's entry. Pass `undefined` if the member is no longer alive. */
  set(name: string, liveMember: LiveMember | undefined): void {
    const before = this.#byName.get(name);
    for (const host of before === undefined ? [] : hostsOf(before)) {
      const membersOnHost = this.#byHost.get(host);
      if (before) membersOnHost?.delete(before);
      if (membersOnHost?.size === 0) this.#byHost.delete(host);
    }
    if (liveMember === undefined) return void this.#byName.delete(name);
    this.#byName.set(name, liveMember);
    for (const host of hostsOf(liveMember)) {
      this.#byHost.set(host, (this.#byHost.get(host) ?? new Set()).add(liveMember));
    }
  }

  /**
   * Whether another live member now uses this instance's endpoint or its member's gossip endpoint.
   */
  isAddressReused({ member, ownAddress, port }: Instance): boolean {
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
