/**
 * Summarises the state of the cluster: one sentence, the affected members, since when, and what
 * happened before.
 *
 * The result is data without markup, so that tests can check it and screen readers can read it.
 */
import { LAST_RESORTS } from "@x/services/internal";
import type { ClusterModel } from "./cluster-model.ts";
import { byName, type MemberView } from "./member-view.ts";
import { isServiceTag, requestTargets, type ServiceView } from "./services.ts";
import type { TimelineEntry } from "./timeline.ts";
import { countText, numberText } from "./format-time.ts";

export interface Summary {
  readonly tone: "calm" | "warning" | "failure" | "unknown";
  /** Ends with a colon if names follow. */
  readonly sentence: string;
  /** The condition of the members that it names. */
  readonly condition: MemberView["condition"] | undefined;
  /** The members that the sentence is about, the most recent last; at most `NAMED_LIMIT`. */
  readonly named: readonly MemberView[];
  /** How many further members there are. */
  readonly unnamedCount: number;
  /** Whether all of them changed at about the same time. Then the time is shown only once. */
  readonly isTogether: boolean;
  readonly sharedTag: SharedTag | undefined;
  /** The last event, query or change before the first failure. */
  readonly before: TimelineEntry | undefined;
  /** If there is no problem: the last failure, or since when there was none. */
  readonly quiet: Quiet | undefined;
}

/** A tag that the affected members share, and few others have. */
export interface SharedTag {
  /** The tag, such as `dc=paris`. */
  readonly text: string;
  /** How many healthy members have it as well. */
  readonly healthyCount: number;
}

export type Quiet =
  | { readonly kind: "last-failure"; readonly entry: TimelineEntry }
  | { readonly kind: "no-failure"; readonly sinceMs: number };

const NAMED_LIMIT = 3;
const TOGETHER_MS = 15_000;
/** Older events are not shown as a possible cause. */
const BEFORE_MS = 10 * 60_000;
const POSSIBLE_CAUSES: readonly TimelineEntry["kind"][] = [
  "user",
  "member-update",
  "member-join",
  "member-leave",
  "instances-changed",
];

/** What the sentence says about members in each condition that needs attention, the worst first. */
const TROUBLES = [
  { condition: "failed", tone: "failure", one: "has failed", many: "have failed" },
  { condition: "missing", tone: "failure", one: "is missing", many: "are missing" },
  { condition: "suspect", tone: "warning", one: "is not responding", many: "are not responding" },
] as const;

const TONE_ORDER: readonly Summary["tone"][] = ["failure", "warning", "unknown", "calm"];

const NOBODY = {
  condition: undefined,
  named: [],
  unnamedCount: 0,
  isTogether: true,
  sharedTag: undefined,
  before: undefined,
  quiet: undefined,
} as const;

/** The state of the members. */
export function summaryOf(model: ClusterModel): Summary {
  const { counts, isLoaded, memberList } = model;
  if (!isLoaded) return { tone: "unknown", sentence: "Connecting …", ...NOBODY };
  const total = memberList.length - counts.left;
  const trouble = TROUBLES.find(({ condition }) => counts[condition] > 0);
  if (trouble !== undefined) {
    const { condition, many, one, tone } = trouble;
    const affected = inCondition(memberList, condition);
    const verb = affected.length === 1 ? one : many;
    return {
      tone,
      sentence: `${numberText(affected.length)} of ${countText(total, "member")} ${verb}:`,
      condition,
      ...someOf(affected),
      sharedTag: sharedTag(affected, memberList),
      before: condition === "failed" ? entryBefore(model, affected) : undefined,
      quiet: undefined,
    };
  }
  if (total === 0) return { tone: "unknown", sentence: "There are no members.", ...NOBODY };
  if (model.status.doubt !== "") {
    return { tone: "warning", sentence: "This agent has not joined its cluster.", ...NOBODY };
  }
  const sentence =
    total === 1
      ? "The only member is alive."
      : total === 2
        ? "Both members are alive."
        : `All ${numberText(total)} members are alive.`;
  return { tone: "calm", sentence, ...NOBODY, quiet: quietOf(model) };
}

/** Why the page may not show everything, in sentences. */
export function caveatsOf({ counts, status }: ClusterModel): readonly string[] {
  const [{ missing }, { doubt }] = [counts, status];
  const caveats: string[] = [];
  if (mayBeCutOff(counts)) {
    caveats.push(
      "This agent can reach so few members that it may be partitioned. " +
        "Compare with another agent's dashboard to confirm.",
    );
  }
  if (doubt !== "") {
    caveats.push(`This list may be incomplete: ${doubt}.`);
  }
  if (missing > 0) {
    const [they, them] = missing === 1 ? ["It counts", "it"] : ["They count", "them"];
    caveats.push(
      `This agent has not seen ${countText(missing, "member")} since it restarted. ` +
        `${they} as failed, with the services last known for ${them}.`,
    );
  }
  return caveats;
}

/** A sentence about services. */
export interface ServiceFact extends Pick<Summary, "tone" | "sentence"> {
  /** A service has no usable instance. That is worse than any failure of members. */
  readonly isOutage: boolean;
}

/** The state of the services, the worst first; nothing if there are none, or it is not known. */
export function serviceFactsOf(model: ClusterModel): readonly ServiceFact[] {
  const { counts, status } = model;
  const services = knownServices(model);
  const [worst] = services;
  if (worst === undefined) return [];
  const facts = [...outagesOf(services), ...lossesOf(services)];
  // A missing member may have had the only instance of another service.
  if (facts.length > 0 || counts.missing > 0 || status.doubt !== "") return facts;
  const { length } = services;
  const all = length === 2 ? "Both services are" : `All ${numberText(length)} services are`;
  const sentence = `${length === 1 ? `${worst.name} is` : all} up.`;
  return [{ tone: "calm", isOutage: false, sentence }];
}

/**
 * All facts of the top of the page, the worst first. Only that one is the headline. Good news is left
 * out under a warning, where it would read as "all is well".
 */
export function factsOf(model: ClusterModel): readonly (Summary | ServiceFact)[] {
  const rank = (fact: Summary | ServiceFact): number =>
    "isOutage" in fact && fact.isOutage ? -1 : TONE_ORDER.indexOf(fact.tone);
  const facts = [...serviceFactsOf(model), summaryOf(model)];
  const troubles = facts.filter(({ tone }) => tone !== "calm");
  return troubles.length === 0 ? facts : troubles.sort((one, other) => rank(one) - rank(other));
}

/** The title of the browser's tab, which shows trouble while the page is hidden. */
export function titleOf(model: ClusterModel): string {
  const { connection, counts, status } = model;
  if (connection.kind === "lost") return "Disconnected – Serf";
  const [worst] = knownServices(model);
  if (worst?.health === "down") return `${worst.name} is down – Serf`;
  if (worst?.health === "last-resort") return `${worst.name} has no usable instance – Serf`;
  if (status.doubt !== "") return "No cluster found – Serf";
  if (mayBeCutOff(counts)) return "Possible partition – Serf";
  if (counts.failed > 0) return `${counts.failed} failed – Serf`;
  if (counts.missing > 0) return `${counts.missing} missing – Serf`;
  if (worst !== undefined && worst.health !== "healthy") {
    return `${worst.name} ${worst.usableCount}/${worst.instances.length} – Serf`;
  }
  return counts.alive > 0 ? `${counts.alive} alive – Serf` : "Serf";
}

/** An unknown list may lack all instances but the agent's own, so it shows no outage. */
function knownServices({ services, status }: ClusterModel): readonly ServiceView[] {
  return status.isListUnknown === true ? [] : services.all;
}

/** One sentence for each thing that happens to the requests of services without a usable instance. */
function outagesOf(services: readonly ServiceView[]): readonly ServiceFact[] {
  return [undefined, ...LAST_RESORTS].flatMap((lastResort) => {
    const affected = services.filter(
      (each) => each.usableCount === 0 && each.lastResort === lastResort,
    );
    if (affected.length === 0) return [];
    const fact = `${subjectOf(affected, { one: "has", many: "have" })} no usable instance`;
    return lastResort === undefined
      ? { tone: "failure", isOutage: true, sentence: `${fact}.` }
      : {
          tone: "warning",
          isOutage: true,
          sentence: `${fact}, so requests go to ${requestTargets[lastResort].who}.`,
        };
  });
}

function lossesOf(services: readonly ServiceView[]): readonly ServiceFact[] {
  const affected = services.filter(({ health }) => health === "degraded");
  const [only] = affected;
  if (only === undefined) return [];
  const share = `${numberText(only.usableCount)} of ${countText(only.instances.length, "instance")}`;
  const sentence =
    affected.length > 1
      ? `${subjectOf(affected, { one: "is", many: "are" })} degraded.`
      : `${only.name} is degraded: ${share} usable.`;
  return [{ tone: "warning", isOutage: false, sentence }];
}

/** An agent that reaches most of the members is not the one that is cut off. */
function mayBeCutOff({ alive, failed, suspect }: ClusterModel["counts"]): boolean {
  return failed > 0 && failed + suspect >= alive;
}

/** Such as "web has", "db and web have" or "5 services have". */
function subjectOf(services: readonly ServiceView[], verb: Record<"one" | "many", string>): string {
  if (services.length > 2) return `${countText(services.length, "service")} ${verb.many}`;
  const names = services
    .map(({ name }) => name)
    .toSorted(byName)
    .join(" and ");
  return `${names} ${services.length === 1 ? verb.one : verb.many}`;
}

function quietOf({ timeline }: ClusterModel): Quiet | undefined {
  // A member may have failed in a gap.
  const entries = timeline.entries.slice(
    timeline.entries.findLastIndex(({ kind }) => kind === "gap") + 1,
  );
  const entry = entries.findLast(
    ({ kind }) => kind === "member-failed" || kind === "member-partition",
  );
  if (entry !== undefined) return { kind: "last-failure", entry };
  const [first] = entries;
  return first === undefined ? undefined : { kind: "no-failure", sinceMs: first.atMs };
}

function inCondition(
  members: readonly MemberView[],
  condition: MemberView["condition"],
): readonly MemberView[] {
  return members
    .filter((member) => member.condition === condition)
    .toSorted((one, other) => one.sinceMs - other.sinceMs || byName(one.name, other.name));
}

function someOf(
  members: readonly MemberView[],
): Pick<Summary, "named" | "unnamedCount" | "isTogether"> {
  const limit = members.length === NAMED_LIMIT + 1 ? NAMED_LIMIT + 1 : NAMED_LIMIT;
  const spanMs = (members.at(-1)?.sinceMs ?? 0) - (members[0]?.sinceMs ?? 0);
  return {
    named: members.slice(0, limit),
    unnamedCount: Math.max(0, members.length - limit),
    isTogether: members.length > 1 && spanMs < TOGETHER_MS,
  };
}

/**
 * Only for three or more members, because two may share a tag by chance. A tag that most others
 * have too does not count.
 */
function sharedTag(
  affected: readonly MemberView[],
  all: readonly MemberView[],
): SharedTag | undefined {
  const [first] = affected;
  if (first === undefined || affected.length < 3) return undefined;
  const healthy = all.filter(({ condition }) => condition === "alive");
  const shared = Object.entries(first.tags)
    .filter(([key, value]) => !isServiceTag(key, value))
    .filter(([key, value]) => affected.every(({ tags }) => tags[key] === value))
    .map(([key, value]) => ({
      text: `${key}=${value}`,
      healthyCount: healthy.filter(({ tags }) => tags[key] === value).length,
    }))
    .filter(({ healthyCount }) => healthyCount < healthy.length / 2);
  return shared.toSorted((one, other) => one.healthyCount - other.healthyCount)[0];
}

function entryBefore(
  { timeline }: ClusterModel,
  failed: readonly MemberView[],
): TimelineEntry | undefined {
  const [first] = failed;
  if (first === undefined || !first.isSinceExact) return undefined;
  return timeline.entries.findLast(
    (entry) =>
      entry.atMs < first.sinceMs &&
      entry.atMs > first.sinceMs - BEFORE_MS &&
      POSSIBLE_CAUSES.includes(entry.kind),
  );
}
