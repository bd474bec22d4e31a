/** Builds the template variables `members`, `services` and `self`, and taints untrusted strings. */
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

/** A map whose iterator yields key-value pairs, with unsafe keys tainted. */
type Table<Value> = Readonly<Record<string, Value>> & Iterable<readonly [Text, Value]>;

/** A member in a template. It has the fields of `/v1/members`, plus `ip` and `services`. */
export interface TemplateMember extends Omit<MemberJson, "name" | "tags"> {
  readonly name: Text;
  readonly tags: Table<Text>;
  readonly ip: string;
  readonly services: MemberServices;
}

/** An instance of a service in a template. */
export interface TemplateInstance {
  /**
   * The member's name if the instance comes from the `services` variable, or the service's name if
   * it comes from `member.services`.
   */
  readonly name: Text;
  readonly id: Text;
  /** The instance's IP address or host name, which defaults to the member's address. */
  readonly ip: string;
  /** The instance's host name, or `null` if the instance is addressed by IP address. */
  readonly host_name: string | null;
  /** The instance's port, or `null` if it has none. */
  readonly port: number | null;
  /**
   * The address as `ip:port`, or only `ip` if the instance has no port. An IPv6 address is always
   * in brackets.
   */
  readonly address: string;
  readonly state: string;
  /**
   * Why the instance is listed as a fallback although it is not usable, such as `failed-member`. It
   * is `null` for any other instance.
   */
  readonly last_resort: LastResort | null;
  readonly weight: number;
  readonly service_tags: readonly Text[];
  readonly meta: Table<Text>;
  /** The member's tags. */
  readonly tags: Table<Text>;
}

/** The member and instance fields that templates can read. */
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

/** A member's instances in any state. Templates can iterate them or index them by service name. */
export class MemberServices implements Iterable<TemplateInstance> {
  readonly #instances: readonly TemplateInstance[];

  constructor(instances: readonly TemplateInstance[]) {
    this.#instances = instances;
    for (const value of instances) {
      const name = String(value.name);
      // If a service has several instances, looking it up by name returns the first instance.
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
 * Builds the variables of a template.
 *
 * @param spellings - the service names that the template uses, such as `Web` in `services.Web`.
 *   Each name is matched case-insensitively. A name that matches no service yields an empty array.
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
    self:
      members[shown.findIndex(({ member }) => member.name === self?.member.name)] ??
      (self === undefined ? null : templateMember(self, missing)),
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

/**
 * Builds the `services` variable, which maps each lower-case service name to the instances that
 * receive its traffic.
 */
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
  // Normalise IP addresses, because nginx rejects some valid IPv6 forms, such as `1:2:3:4:5:6:7::`.
  const host = isMembers || isName ? declared : addressText(addressBytes(declared));
  return missing.watch("an instance of a service", {
    name: shown.name,
    ...exhaustiveFields({
      service: {},
      id: { id: taint(owner, id, "id") },
      ownAddress: { ip: host, host_name: isName ? host : null },
      // Bracket an IPv6 address even if the instance has no port, because the template may append
      // one. To do so, format the address with port 0 and then strip that port.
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
