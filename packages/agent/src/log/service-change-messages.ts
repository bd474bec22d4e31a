/** The log lines about a change of another member's services, from its tags or from its document. */
import type { Member, Tags } from "@x/serf";
import { type Instance, instancesOf } from "@x/serf/services";
import {
  drainsInTags,
  drainTagName,
  readDocumentTag,
  reasonTagName,
  targetKey,
  describeTarget,
  quoteIfNeeded,
} from "@x/services/internal";
import { nameForLog } from "./log-line.ts";

/** A line names at most so many services of a member. */
const SERVICES_LIMIT = 4;

/** What is logged of a member, at one moment. The lines are the differences of two of these. */
export interface LoggedFacts {
  readonly drains: ReadonlyMap<string, LoggedDrain>;
  /** By the beginning of a sentence, such as `Service web on a is`: its end. */
  readonly states: ReadonlyMap<string, string>;
}

interface LoggedDrain {
  /** Such as `the service web on a`. */
  readonly subject: string;
  /** That of one instance is announced only while there is room. */
  readonly reason: string | undefined;
}

/** The drains of the whole member and of whole services, which every agent sees in tags. */
export function tagDrainFacts({ name, tags }: Pick<Member, "name" | "tags">): LoggedFacts {
  const drains = drainsInTags(tags).map((drain): [string, LoggedDrain] => {
    const what = drain.service === undefined ? "the member" : `${describeTarget(drain)} on`;
    return [targetKey(drain), { subject: `${what} ${nameForLog(name)}`, reason: drain.reason }];
  });
  return { drains: new Map(drains), states: new Map() };
}

/**
 * What tags show of instances, for an agent that has no documents. It only counts the letters, since a
 * position means nothing without its document.
 */
export function tagInstanceFacts({ name, tags }: Pick<Member, "name" | "tags">): LoggedFacts {
  const portTags = portTagInstances(tags);
  const letters = readDocumentTag(tags)?.states;
  if (letters === undefined) {
    const states = portTags.map(({ service, check, withheld }): [string, string] => [
      `Service ${service} on ${nameForLog(name)} is`,
      withheld ?? check,
    ]);
    return { drains: new Map(), states: new Map(states) };
  }
  const names = portTags.map(({ service }) => service);
  const shown = [
    ...names.slice(0, SERVICES_LIMIT),
    ...(names.length > SERVICES_LIMIT ? ["…"] : []),
  ];
  const hint = names.length === 0 ? "" : ` (services: ${shown.join(", ")})`;
  const drains = new Map<string, LoggedDrain>();
  const countsByReason = new Map<string | undefined, number>();
  for (const [position, state] of letters.entries()) {
    if (state !== "drained") continue;
    const reason = tags[reasonTagName(position)];
    const count = (countsByReason.get(reason) ?? 0) + 1;
    countsByReason.set(reason, count);
    drains.set(`${count} ${reason}`, {
      subject: `an instance on ${nameForLog(name)}${hint}`,
      reason,
    });
  }
  const counts = [...new Set(letters)]
    .filter((state) => state !== undefined)
    .toSorted()
    .map((state) => `${letters.filter((each) => each === state).length} ${state}`);
  const state = (counts.join(", ") || "none") + hint;
  return { drains, states: new Map([[`The instances on ${nameForLog(name)} are`, state]]) };
}

/** The instances of one member as a catalogue has them, with their services and ids. */
export function instanceFacts(instances: readonly Instance[]): LoggedFacts {
  const [drains, states] = [new Map<string, LoggedDrain>(), new Map<string, string>()];
  for (const { service, id, member, check, withheld, ownDrainReason } of instances) {
    const label = `${quoteIfNeeded(service)}${id === service ? "" : ` (${quoteIfNeeded(id)})`}`;
    const place = `${label} on ${nameForLog(member.name)}`;
    const isDrained = ownDrainReason !== undefined && !(drainTagName(service) in member.tags);
    states.set(`Service ${place} is`, isDrained ? "drained" : (withheld ?? check));
    if (isDrained) drains.set(place, { subject: place, reason: ownDrainReason || undefined });
  }
  return { drains, states };
}

/** The drains that have started or ended, and those with a new reason. */
export function drainLines({ drains: old }: LoggedFacts, { drains: now }: LoggedFacts): string[] {
  const line = (what: string, { subject, reason }: LoggedDrain): string =>
    `Drain ${what}: ${subject}${reason === undefined ? "" : `, reason ${JSON.stringify(reason)}`}`;
  const isNew = (key: string, { reason }: LoggedDrain): boolean =>
    !old.has(key) || (reason !== undefined && reason !== old.get(key)?.reason);
  return [
    ...[...old].flatMap(([key, drain]) => (now.has(key) ? [] : line("ended", drain))),
    ...[...now].flatMap(([key, drain]) => (isNew(key, drain) ? line("started", drain) : [])),
  ];
}

/** The states that have changed. A drain has a line of its own. */
export function stateLines({ states: old }: LoggedFacts, { states: now }: LoggedFacts): string[] {
  return [...new Set([...old.keys(), ...now.keys()])]
    .filter((what) => old.get(what) !== now.get(what) && now.get(what) !== "drained")
    .map((what) => `${what} ${now.get(what) ?? "no longer announced"}`);
}

/** A tag `role` has no state. */
function portTagInstances(tags: Tags): ReturnType<typeof instancesOf> {
  return instancesOf({ name: "", status: "alive", tags: { ...tags, role: "" } });
}
