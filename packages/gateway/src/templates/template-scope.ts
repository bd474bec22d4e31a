/** What a template can read: `members` and `services`. Texts that members have chosen are marked. */
import { joinHostPort } from "@x/agent/flags";
import { memberJson, type MemberJson } from "@x/agent/rpc-client";
import { instancesOf } from "@x/serf/services";
import type { ClusterMember, TrustedList } from "../agent/gateway-agent.ts";
import { type ClusterInstance, serviceLists } from "../agent/service-lists.ts";
import { guarded, type MemberText } from "./member-text.ts";
import type { MissingFields } from "./missing-fields.ts";

type Text = string | MemberText;

/** Values by name. A loop over it gives pairs, with the names marked. */
type Table<Value> = Readonly<Record<string, Value>> & Iterable<readonly [Text, Value]>;

/** A member in a template: the fields of `/v1/members`, and two more. */
export interface TemplateMember extends Omit<MemberJson, "name" | "tags"> {
  readonly name: Text;
  readonly tags: Table<Text>;
  readonly ip: string;
  readonly services: OwnServices;
}

/** One service on one member. */
export interface TemplateInstance {
  /** In `services` the name of the member; in a member's `services` that of the service. */
  readonly name: Text;
  readonly ip: string;
  /** `null` for a tag `role` without a tag `port`. */
  readonly port: number | null;
  /** `ip:port`, IPv6 in brackets; without a port only the address. */
  readonly address: string;
  readonly state: string;
  readonly tags: Table<Text>;
}

/** What a template can read of a member or an instance. */
export const FIELDS: readonly string[] = [
  "name",
  "ip",
  "port",
  "addr",
  "tags",
  "status",
  "protocol",
  "services",
  "address",
  "state",
] satisfies readonly (keyof (TemplateMember & TemplateInstance))[];

/** The services of one member, in every state: a list for loops and filters, and each by its name. */
export class OwnServices implements Iterable<TemplateInstance> {
  readonly #instances: readonly TemplateInstance[];

  constructor(instances: readonly TemplateInstance[]) {
    this.#instances = instances;
    for (const value of instances) {
      const name = String(value.name);
      Object.defineProperty(this, name.toLowerCase(), { value, enumerable: true, writable: true });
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

/** The variable `members`. */
export function templateMembers(
  members: readonly ClusterMember[],
  missing: MissingFields,
): readonly TemplateMember[] {
  return missing.watch(
    "the list of members",
    members.map((member) => templateMember(member, missing)),
  );
}

function templateMember(member: ClusterMember, missing: MissingFields): TemplateMember {
  const tags = templateTags(member);
  const services = instancesOf(member).map((instance) =>
    templateInstance(instance, mark(member, instance.service, "role"), tags, missing),
  );
  const json = memberJson(member);
  return missing.watch("a member", {
    ...json,
    protocol: missing.watch("a member's protocol", json.protocol),
    name: mark(member, member.name, "name"),
    tags,
    ip: member.address,
    services: new OwnServices(services),
  });
}

/**
 * The usable instances of each service, by its name in lower case.
 *
 * @param spellings - the names that the template uses. They may have capitals, and they are an empty
 *   list if there is no such service.
 */
export function templateServices(
  list: TrustedList,
  spellings: readonly string[],
  missing: MissingFields,
): Table<readonly TemplateInstance[]> {
  const entries = Array.from(serviceLists(list), ([name, { instances, usable }]) => {
    const origins = instances.map(({ member }) => ({
      member: member.name,
      place: "role",
      text: name,
    }));
    const given = usable.map((instance) => {
      const { member } = instance;
      return templateInstance(
        instance,
        mark(member, member.name, "name"),
        templateTags(member),
        missing,
      );
    });
    const pair = [guarded(name, origins), missing.watch("a list of instances", given)] as const;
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
  { member: { address: ip }, port, state }: ClusterInstance,
  name: Text,
  tags: Table<Text>,
  missing: MissingFields,
): TemplateInstance {
  const address =
    port === undefined ? joinHostPort(ip, 0).replace(/:0$/, "") : joinHostPort(ip, port);
  return missing.watch("an instance of a service", {
    name,
    ip,
    port: port ?? null,
    address,
    state,
    tags,
  });
}

function templateTags(member: ClusterMember): Table<Text> {
  return table(
    Object.entries(memberJson(member).tags).map(([key, value]) => [
      mark(member, key, "name of a tag"),
      mark(member, value, `tag ${key}`),
    ]),
  );
}

function table<Value>(entries: readonly (readonly [Text, Value])[]): Table<Value> {
  const values = Object.fromEntries(entries.map(([key, value]) => [String(key), value]));
  return Object.assign(values, { [Symbol.iterator]: () => entries[Symbol.iterator]() });
}

function mark(member: ClusterMember, text: string, place: string): Text {
  return guarded(text, [{ member: member.name, place, text }]);
}
