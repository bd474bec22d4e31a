/**
 * The services and checks of `.hcl` files.
 *
 * Earlier releases ignored `.hcl` files in a configuration directory, so these files must never
 * prevent startup. An invalid entry is skipped with a warning. If skipping could leave an instance
 * without its health check, validation and reload fail instead.
 */
import { type JsonValue, readFirstJson } from "@x/serf/node/internal";
import {
  applyChange,
  checksOf,
  emptyMember,
  rawValue,
  type ServiceEntry,
  valueUnder,
} from "@x/services/internal";
import { documentHash } from "@x/services/node";
import { nameForLog } from "../log/log-line.ts";
import type { CompleteAgentConfig } from "./agent-config.ts";
import { consulEntries, consulKeyAdvice } from "./consul-keys.ts";
import { HclError, parseHcl } from "./hcl-parser.ts";

/** More entries than a member can use. The limit bounds the cost of validating them one by one. */
const ENTRY_LIMIT = 512;
/** The maximum number of ignored keys listed in a warning. */
const NAMED_KEY_LIMIT = 20;

/** Matches the start of a service or check block, even if its opening brace is missing. */
const DEFINITION_START = /(?:^|[\s{},"])(?:service|check)s?"?\s{0,80}(?:[=:]\s{0,80})?(?:[{[]|$)/i;

/** Restrictions of the process that will use the entries. */
export interface EntryRestrictions {
  /** Rejects TTL checks. Set by `serf check`, which cannot receive heartbeats. */
  readonly refusesTtl?: boolean | undefined;
}

/** An entry from an `.hcl` file in a configuration directory, which is skipped if invalid. */
export interface OptionalEntry {
  readonly file: string;
  readonly entry: ServiceEntry;
}

/** An `.hcl` file in a configuration directory whose services or checks were skipped. */
export interface BrokenFile {
  readonly file: string;
  /** The error message, including the file name. */
  readonly fault: string;
}

/** Formats the startup warning for a skipped file. */
export function brokenFileText({ fault }: BrokenFile): string {
  return `${fault}. The definition is skipped, so a service may be reported as passing without its health check`;
}

/**
 * Whether a string that cannot be parsed seems to have a block `service` or `check`, outside of
 * comments.
 */
export function hasDefinitions(text: string): boolean {
  return text
    .split("\n")
    .some((line) => !/^\s*(?:#|\/\/)/.test(line) && DEFINITION_START.test(line));
}

/**
 * @param notices - receives a warning about keys other than services and checks.
 * @throws if the text cannot be read.
 */
export function readHclEntries(
  file: string,
  text: string,
  notices: string[],
): readonly ServiceEntry[] {
  // JSON is valid HCL.
  const content = text.trimStart().startsWith("{") ? readFirstJson(text) : parseHcl(text);
  const others: string[] = [];
  const entries = Object.entries(content as Record<string, JsonValue>).flatMap(([key, value]) => {
    const kind = /^(service|check)s?$/.exec(key.toLowerCase())?.[1];
    if (kind === "service" || kind === "check") return consulEntries(kind, value);
    others.push(key);
    return [];
  });
  if (entries.length > ENTRY_LIMIT)
    throw new HclError(`it has more than ${ENTRY_LIMIT} services and checks`);
  if (others.length > 0) {
    const named = others.slice(0, NAMED_KEY_LIMIT);
    notices.push(
      `Warning: only services and checks are loaded from '${file}', ignoring ` +
        `${named.map(nameForLog).join(", ")}. Move settings to a *.json ` +
        `file.${named.map((key) => consulKeyAdvice(key) ?? "").join("")}`,
    );
  }
  // The cast is safe because the agent validates every entry later.
  return entries as readonly ServiceEntry[];
}

/**
 * Finds the invalid entries. An instance and its checks are accepted or rejected together, because
 * a dead instance could look healthy without one of its checks.
 *
 * @param config - the rest of the configuration. If its services are invalid, they are ignored.
 * @param found - collects errors: standalone checks in `brokenFiles`, and the rest in `notices`.
 * @returns the entries that startup would reject.
 */
export function rejectedEntries(
  optional: readonly OptionalEntry[],
  config: Pick<CompleteAgentConfig, "tags" | "protocol" | "services"> & EntryRestrictions,
  found: { readonly notices: string[]; readonly brokenFiles: BrokenFile[] },
): ReadonlySet<ServiceEntry> {
  const { tags, protocol, refusesTtl = false } = config;
  const faultsOf = (services: readonly unknown[]): readonly string[] => {
    const start = { kind: "start", tags, services } as const;
    const { state, faults = [] } = applyChange(
      emptyMember({ hash: documentHash, protocol }),
      start,
      {
        monotonicMs: 0,
        unixMs: 0,
      },
    );
    const hasTtl =
      state !== undefined && checksOf(state).some(({ definition }) => definition.kind === "ttl");
    if (refusesTtl && hasTtl)
      return [
        "TTL checks must be defined on a TypeScript Serf agent, which receives the heartbeats",
      ];
    return faults.map(({ message }) => message);
  };
  const entriesOf = (group: readonly OptionalEntry[]): ServiceEntry[] =>
    group.map(({ entry }) => entry);
  const refused = new Set<ServiceEntry>();
  if (faultsOf([...config.services, ...entriesOf(optional)]).length === 0) return refused;
  const accepted = faultsOf(config.services).length === 0 ? [...config.services] : [];
  for (const group of groupByInstance(optional)) {
    const faults = faultsOf([...accepted, ...entriesOf(group)]);
    if (faults.length === 0) accepted.push(...entriesOf(group));
    else for (const entry of entriesOf(group)) refused.add(entry);
    const files = [...new Set(group.map(({ file }) => `'${file}'`))].join(" and ");
    const what = group.length > 1 ? "a service and its checks in" : "an entry of";
    const [check] = group.every(isCheck) ? group : [];
    for (const why of faults) {
      if (check === undefined)
        found.notices.push(`Warning: the agent skips ${what} ${files}: ${why}`);
      else
        found.brokenFiles.push({ file: check.file, fault: `Error in a check of ${files}: ${why}` });
    }
  }
  return refused;
}

/** Groups each instance with its checks. Every remaining check forms its own group. */
function groupByInstance(
  optional: readonly OptionalEntry[],
): readonly (readonly OptionalEntry[])[] {
  const groups: OptionalEntry[][] = [];
  const byId = new Map<unknown, OptionalEntry[]>();
  for (const each of optional.filter((one) => !isCheck(one))) {
    const service = valueUnder("service", each.entry);
    const [id, group] = [rawValue(service, "id") ?? rawValue(service, "name"), [each]];
    if (id !== undefined && !byId.has(id)) byId.set(id, group);
    groups.push(group);
  }
  for (const each of optional.filter(isCheck)) {
    const group = byId.get(rawValue(valueUnder("check", each.entry), "service_id"));
    if (group === undefined) groups.push([each]);
    else group.push(each);
  }
  return groups;
}

function isCheck({ entry }: OptionalEntry): boolean {
  return valueUnder("check", entry) !== undefined;
}
