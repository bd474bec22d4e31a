/**
 * The records of one list of members. The names are like those of Consul, so that existing resolver
 * configurations work.
 */
import { createHash } from "node:crypto";
import { sortedKeys } from "@x/agent/flags";
import { instancesOf, isDrained, readPort } from "@x/serf/services";
import { encodeName } from "@x/swim/wire";
import type { ClusterMember, TrustedList } from "../agent/gateway-agent.ts";
import { aliveOrLastResort, serviceLists } from "../agent/service-lists.ts";
import { recordType } from "./dns-message.ts";
import {
  addressRecords,
  type DnsRecord,
  fitsName,
  type Labels,
  nameRecord,
  serviceRecord,
  textRecord,
} from "./dns-records.ts";
import { type Branch, NameTable } from "./name-table.ts";

/** A member that gets traffic; without a port it has no SRV record. */
interface Server {
  readonly member: ClusterMember;
  readonly port: number | undefined;
}

/** Each branch is made when it is first asked for. */
export class MemberBranches {
  readonly list: TrustedList;
  readonly #domain: Labels;
  #nodes: Branch | undefined;
  #services: Branch | undefined;
  #tags: Branch | undefined;
  #addresses: Branch | undefined;

  constructor(list: TrustedList, domain: Labels) {
    this.list = list;
    this.#domain = domain;
  }

  /** Below `node.serf.` */
  get nodes(): Branch {
    return (this.#nodes ??= this.#makeNodes());
  }

  /** Below `service.serf.` */
  get services(): Branch {
    return (this.#services ??= this.#makeServices());
  }

  /** Below `tag.serf.` */
  get tags(): Branch {
    return (this.#tags ??= this.#makeTags());
  }

  /** Below `arpa.` */
  get addresses(): Branch {
    return (this.#addresses ??= this.#makeAddresses());
  }

  #makeNodes(): Branch {
    const { members, lastResort } = this.list;
    // Every target of an SRV record must have an address.
    const revived = new Set(lastResort.filter(isOfUse).map(({ name }) => name));
    const entries = members.flatMap((member) =>
      [member.name, this.#hostLabels(member).join(".")].map((name) => [name, member] as const),
    );
    return new NameTable(entries, (named) => [
      ...distinctAddresses(
        named.filter(({ name, status }) => status === "alive" || revived.has(name)),
      ),
      ...named.flatMap(({ tags }) =>
        Object.entries(sortedKeys(tags)).map(([key, value]) => textRecord(`${key}=${value}`)),
      ),
    ]);
  }

  #makeServices(): Branch {
    const entries = [...serviceLists(this.list)].flatMap(([name, { usable }]) => {
      const unsuspected = usable.filter(({ member }) => !this.list.suspects.has(member.name));
      const servers = unsuspected.length > 0 ? unsuspected : usable;
      return [
        [name, { servers, hasAddresses: true }] as const,
        [`_${name}._tcp`, { servers, hasAddresses: false }] as const,
      ];
    });
    return new NameTable<{ servers: readonly Server[]; hasAddresses: boolean }>(entries, (groups) =>
      groups.flatMap(({ servers, hasAddresses }) =>
        this.#serverRecords(servers).filter(({ type }) => hasAddresses || type === recordType.SRV),
      ),
    );
  }

  #makeTags(): Branch {
    const entries = this.list.members.flatMap((member) =>
      Object.entries(member.tags).map(([key, value]) => [`${value}.${key}`, member.name] as const),
    );
    return new NameTable(entries, (names) => {
      const tagged = new Set(names);
      const members = aliveOrLastResort(this.list, (alive) =>
        alive.filter((member) => tagged.has(member.name) && !isDrained(member)),
      );
      return this.#serverRecords(
        members.map((member) => ({ member, port: readPort(member.tags["port"] ?? "") })),
      );
    });
  }

  #makeAddresses(): Branch {
    const entries = this.list.members.flatMap((member) =>
      addressRecords(member.addressBytes).map(({ data }) => [reverseName(data), member] as const),
    );
    return new NameTable(entries, (members) => {
      const alive = members.filter(({ status }) => status === "alive");
      return (alive.length > 0 ? alive : members).map((member) =>
        nameRecord("PTR", this.#target(member)),
      );
    });
  }

  #serverRecords(servers: readonly Server[]): readonly DnsRecord[] {
    return [
      ...distinctAddresses(servers.map(({ member }) => member)),
      ...servers.flatMap(({ member, port }) =>
        port === undefined ? [] : [serviceRecord(port, this.#target(member), member.addressBytes)],
      ),
    ];
  }

  #target(member: ClusterMember): Labels {
    return [...this.#hostLabels(member), "node", ...this.#domain];
  }

  /** The labels of a member's name, as those of a host name; a substitute if DNS cannot hold them. */
  #hostLabels({ name }: ClusterMember): Labels {
    const labels = name.replace(/\.$/, "").split(".");
    return fitsName([...labels, "node", ...this.#domain]) ? labels : [substituteLabel(name)];
  }
}

/** At most 45 bytes: the first letters and digits of a name, and a hash of all of it. */
export function substituteLabel(name: string): string {
  const hash = createHash("sha256").update(encodeName(name)).digest("hex").slice(0, 12);
  const words = name.match(/[a-z\d]+/gi) ?? ["member"];
  return `${words.join("-").slice(0, 32)}-${hash}`;
}

/** Whether an alive member is not drained, and has a usable service if it has any. */
function isOfUse(member: ClusterMember): boolean {
  const instances = instancesOf(member);
  return instances.length === 0 ? !isDrained(member) : instances.some(({ isUsable }) => isUsable);
}

/** If several members have the same address, there is one record for it. */
function distinctAddresses(members: readonly ClusterMember[]): readonly DnsRecord[] {
  const records = members.flatMap(({ addressBytes }) => addressRecords(addressBytes));
  return [...new Map(records.map((record) => [record.data.join(), record])).values()];
}

/** Source: RFC 1035 §3.5, RFC 3596 §2.5. */
function reverseName(address: Uint8Array): string {
  if (address.length === 4) return `${address.toReversed().join(".")}.in-addr`;
  return `${[...Buffer.from(address).toString("hex")].reverse().join(".")}.ip6`;
}
