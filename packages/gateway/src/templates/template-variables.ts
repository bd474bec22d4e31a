/** What a template can read: `members`, `services` and `self`. Texts that members have chosen are marked. */
import { sortedKeys } from "@x/agent/formats/internal";
import { memberJson, type MemberJson } from "@x/agent/rpc-client";
import { instanceAddress, type LastResort } from "@x/serf/services";
import { isIpAddress, exhaustiveFields } from "@x/services/internal";
import { addressBytes, addressText } from "@x/swim/wire/internal";
import type { ClusterInstance } from "../agent/last-resort-view.ts";
import {
  taintIfUnsafe,
  type TaintedString,
  type TaintOrigin,
  type TaintOwner,
} from "./tainted-string.ts";
import type { MissingFields } from "./missing-fields.ts";
import type { RenderInput, RenderMember } from "./render-input.ts";

type Text = string | TaintedString;

/** Values by name. A loop over it gives pairs, with the names marked. */
type Table<Value> = Readonly<Record<string, Value>> & Iterable<readonly [Text, Value]>;

/** A member in a template: the fields of `/v1/members`, and two more. */
export interface TemplateMember extends Omit<MemberJson, "name" | "tags"> {
  readonly name: Text;
  readonly tags: Table<Text>;
  readonly ip: string;
  readonly services: MemberServices;
}

/** An instance of a service in a template. */
export interface TemplateInstance {
  /** In `services` the name of the member; in a member's `services` that of the service. */
  readonly name: Text;
  readonly id: Text;
  /** Its own IP address or host name, or else its member's address. */
  readonly ip: string;
  /** The same as `ip` if that is a host name; otherwise `null`. */
  readonly host_name: string | null;
  /** `null` for an instance without a port. */
  readonly port: number | null;
  /** `ip:port`, IPv6 in brackets; without a port only the address. */
  readonly address: string;
  readonly state: string;
  /** Why it is in `services` although it is not usable; otherwise `null`. */
  readonly last_resort: LastResort | null;
  readonly weight: number;
  readonly service_tags: readonly Text[];
  readonly meta: Table<Text>;
  /** The member's tags. */
  readonly tags: Table<Text>;
}

/** What a template can read of a member or an instance. */
export const FIELDS: readonly string[] = Object.keys({
  name: true,
  ip: true,
  host_name: true,
  port: true,
  addr: true,
  tags: true,
  status: true,
  protocol: true,
  services: true,
  address: true,
  state: true,
  id: true,
  last_resort: true,
  weight: true,
  service_tags: true,
  meta: true,
} satisfies Record<keyof (TemplateMember & TemplateInstance), true>);

/** The services of one member, in every state: a list for loops and filters, and each by its name. */
export class MemberServices implements Iterable<TemplateInstance> {
  readonly #instances: readonly TemplateInstance[];

  constructor(instances: readonly TemplateInstance[]) {
    this.#instances = instances;
    for (const value of instances) {
      const name = String(value.name);
      // A name stands for the first of its instances.
      if (Object.hasOwn(this, name.toLowerCase())) continue;
      Object.defineProperty(this, name.toLowerCase(), { value, enumerable: true });
      if (!(name in this)) Object.defineProperty(this, name, { value });
    }
  }

  [Symbol.iterator](): Iterator<TemplateInstance> {
    return this.#instances[Symbol.iterator]();
  }

  toJSON(): readonly TemplateInstance[] {
    return this.#instances;
  }
}

/**
 * The variables of a template.
 *
 * @param spellings - the names of services that the template uses. They may have capitals, and they
 *   are an empty list if there is no such service.
 */
export function templateScope(
  { members: shown, self }: RenderInput,
  spellings: readonly string[],
  missing: MissingFields,
): {
  readonly members: readonly TemplateMember[];
  readonly services: Table<readonly TemplateInstance[]>;
  readonly self: TemplateMember | null;
} {
  const members = shown.map((each) => templateMember(each, missing));
  return {
    members: missing.watch("the list of members", members),
    services: templateServices(shown, spellings, missing),
    self: members[shown.findIndex(({ member }) => member.name === self)] ?? null,
  };
}

function templateMember(
  { member, instances }: RenderMember,
  missing: MissingFields,
): TemplateMember {
  const json = memberJson(member);
  const owner = { member: member.name };
  const tags = taintedTable(owner, json.tags, "tag");
  const services = instances.map((instance) =>
    templateInstance(
      instance,
      { name: taint(ownerOf(instance), instance.service, "role"), tags },
      missing,
    ),
  );
  return missing.watch("a member", {
    ...json,
    protocol: missing.watch("a member's protocol", json.protocol),
    name: taint(owner, member.name, "name"),
    tags,
    ip: member.address,
    services: new MemberServices(services),
  });
}

/** The instances that get the traffic of each service, by its name in lower case. */
function templateServices(
  members: readonly RenderMember[],
  spellings: readonly string[],
  missing: MissingFields,
): Table<readonly TemplateInstance[]> {
  const groups = new Map<string, { origins: TaintOrigin[]; given: TemplateInstance[] }>();
  for (const { member, instances, serving } of members) {
    for (const instance of instances) {
      const text = instance.service.toLowerCase();
      const group = groups.get(text) ?? { origins: [], given: [] };
      group.origins.push({ ...ownerOf(instance), place: "role", text });
      groups.set(text, group);
    }
    const owner = { member: member.name };
    const name = taint(owner, member.name, "name");
    const tags = taintedTable(owner, member.tags, "tag");
    for (const [instance, lastResort] of serving) {
      const given = templateInstance(instance, { name, tags, lastResort }, missing);
      groups.get(instance.service.toLowerCase())?.given.push(given);
    }
  }
  const entries = Array.from(groups, ([name, { origins, given }]) => {
    const pair = [
      taintIfUnsafe(name, origins),
      missing.watch("a list of instances", given),
    ] as const;
    return missing.watch("a pair of a service's name and its instances", pair);
  });
  const byName = new Map(entries.map(([name, given]) => [String(name), given]));
  const services = table(entries);
  for (const name of spellings) {
    if (byName.has(name) || name === "size") continue;
    Object.defineProperty(services, name, { value: byName.get(name.toLowerCase()) ?? [] });
  }
  return services;
}

function templateInstance(
  instance: ClusterInstance,
  shown: Pick<TemplateInstance, "name" | "tags"> & { readonly lastResort?: LastResort | undefined },
  missing: MissingFields,
): TemplateInstance {
  const { member, id, host: declared, port, state, weight, serviceTags, meta } = instance;
  const owner = ownerOf(instance);
  const isMembers = declared === member.address;
  const isName = !isMembers && !isIpAddress(declared);
  // nginx refuses some spellings of IPv6, such as `1:2:3:4:5:6:7::`.
  const host = isMembers || isName ? declared : addressText(addressBytes(declared));
  return missing.watch("an instance of a service", {
    name: shown.name,
    ...exhaustiveFields({
      service: {},
      id: { id: taint(owner, id, "id") },
      ownAddress: { ip: host, host_name: isName ? host : null },
      // A template may add a port of its own, so IPv6 has its brackets in any case.
      port: {
        port: port ?? null,
        address: instanceAddress({ host, port: port ?? 0 }).replace(/:0$/, ""),
      },
      weight: { weight },
      serviceTags: {
        service_tags: serviceTags.map((tag) => taint(owner, tag, "tag")),
      },
      meta: { meta: taintedTable(owner, meta, "meta") },
      taggedAddresses: {},
      warningWeight: {},
      enablesTagOverride: {},
      failOpen: {},
    }),
    state,
    last_resort: shown.lastResort ?? null,
    tags: shown.tags,
  });
}

function ownerOf({ member, id }: ClusterInstance): TaintOwner {
  return { member: member.name, instance: id };
}

function taintedTable(
  owner: TaintOwner,
  texts: Readonly<Record<string, string>>,
  kind: "tag" | "meta",
): Table<Text> {
  return table(
    Object.entries(sortedKeys(texts)).map(([key, value]) => [
      taint(owner, key, `name of a ${kind}`),
      taint(owner, value, `${kind} ${key}`),
    ]),
  );
}

function table<Value>(entries: readonly (readonly [Text, Value])[]): Table<Value> {
  const values = Object.fromEntries(entries.map(([key, value]) => [String(key), value]));
  return Object.assign(values, { [Symbol.iterator]: () => entries[Symbol.iterator]() });
}

function taint(owner: TaintOwner, text: string, place: string): Text {
  return taintIfUnsafe(text, [{ ...owner, place, text }]);
}
