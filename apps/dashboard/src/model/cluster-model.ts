/**
 * All data that the page shows: members and their conditions, distances, events, and statistics
 * over time.
 *
 * A source updates it, and the views read it. Read next: `timeline.ts`, `cluster-summary.ts`.
 */
import type { ServiceJson } from "@x/serf/services";
import { areCompatible, estimatedRttSeconds, type Coordinate } from "@x/vivaldi";
import type {
  AgentFigures,
  AgentStatus,
  Connection,
  Happening,
  MemberHappening,
  MemberHappeningKind,
  SourceMember,
  SourceObserver,
} from "../source/cluster-source.ts";
import { StatsHistory } from "./stats-history.ts";
import { instanceChanges } from "./instance-changes.ts";
import { LogBuffer } from "./log-buffer.ts";
import { byName, isGone, type Condition, type MemberView } from "./member-view.ts";
import { ServiceList } from "./services.ts";
import { shortNamesOf } from "./short-names.ts";
import { TagChanges } from "./tag-changes.ts";
import { Timeline } from "./timeline.ts";

const CONDITION_AFTER: Partial<Record<MemberHappeningKind, Condition>> = {
  "member-join": "alive",
  "member-leave": "left",
  "member-failed": "failed",
  "member-suspected": "suspect",
  "suspicion-refuted": "alive",
};

/** The queries with which agents, commands and this page fetch what they show. */
const OWN_QUERY = /^(?:serf\.(?:check|confirm|document|instance|version)|_serf_ping)$/;

const NO_PROTOCOL = { min: 0, max: 0, version: 0 };

/** What a list says about a member, or the status about one that is missing. */
type Listed = Omit<SourceMember, "status"> & {
  readonly status: SourceMember["status"] | "missing";
};

interface Change {
  readonly condition: Condition;
  readonly atMs: number;
}

export class ClusterModel implements SourceObserver {
  readonly timeline = new Timeline();
  readonly figureHistory = new StatsHistory();
  readonly log = new LogBuffer();
  connection: Connection = { kind: "connecting" };
  figures: AgentFigures = {};
  services: ServiceList = new ServiceList([], new Map());
  status: AgentStatus = { doubt: "", missing: [], may: { change: true, keys: true, logs: true } };
  /** Whether a list of members was received. */
  isLoaded = false;
  /** Increases with every change. */
  revision = 0;
  /** Increases with every change of a member. */
  memberRevision = 0;
  readonly #members = new Map<string, MemberView>();
  readonly #lastChanges = new Map<string, Change>();
  readonly #tagChanges = new TagChanges();
  readonly #listeners = new Set<() => void>();
  readonly #counts: Record<Condition, number> = {
    failed: 0,
    missing: 0,
    suspect: 0,
    leaving: 0,
    alive: 0,
    left: 0,
  };
  /** The sorted names, stored because sorting thousands takes longer than drawing them. */
  #names: readonly string[] | undefined;
  #shortNames: ReadonlyMap<string, string> | undefined;
  #sorted: readonly MemberView[] | undefined;
  #coordinates: ReadonlyMap<string, Coordinate> = new Map();
  /** The last list of services, if the next one follows it without a gap. */
  #comparedServices: readonly ServiceJson[] | undefined;

  /** All members by name. */
  get members(): ReadonlyMap<string, MemberView> {
    return this.#members;
  }

  /** All members, sorted by name. The same array until a member changes. */
  get memberList(): readonly MemberView[] {
    this.#names ??= [...this.#members.keys()].toSorted(byName);
    this.#sorted ??= this.#names.flatMap((name) => this.#members.get(name) ?? []);
    return this.#sorted;
  }

  /** The members that are shown without their domain. The same map until one comes or goes. */
  get shortNames(): ReadonlyMap<string, string> {
    this.#shortNames ??= shortNamesOf([...this.#members.keys()]);
    return this.#shortNames;
  }

  get counts(): Readonly<Record<Condition, number>> {
    return this.#counts;
  }

  /** The name of the agent's own member; `undefined` until it is known. */
  get ownName(): string | undefined {
    return this.figures["agent"]?.["name"];
  }

  /** Calls the listener after every change, perhaps many times per second. */
  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  connectionChanged(connection: Connection): void {
    this.connection = connection;
    if (connection.kind !== "live") {
      this.figureHistory.interrupt();
      this.#comparedServices = undefined;
    }
    this.#changed();
  }

  membersListed(members: readonly SourceMember[], atMs: number): void {
    const listed = new Set<string>();
    for (const record of members) {
      listed.add(record.name);
      this.#tagChanges.listed(record);
      this.#take(record, atMs, this.isLoaded);
    }
    for (const { name, condition } of this.#members.values()) {
      if (!listed.has(name) && condition !== "missing") this.#remove(name);
    }
    this.isLoaded = true;
    this.figureHistory.countMembers(this.#counts, atMs);
    this.#changed();
  }

  statusRead(status: AgentStatus, atMs: number): void {
    this.status = status;
    const missing = new Set(status.missing.map(({ name }) => name));
    for (const { name, condition } of this.#members.values()) {
      if (condition === "missing" && !missing.has(name)) this.#remove(name);
    }
    for (const { name, address } of status.missing) {
      if (this.#members.has(name)) continue;
      this.#take(
        { name, address, status: "missing", tags: {}, protocol: NO_PROTOCOL },
        atMs,
        false,
      );
    }
    if (this.isLoaded) this.figureHistory.countMembers(this.#counts, atMs);
    this.#changed();
  }

  logged(line: string): void {
    this.log.add(line);
    this.#changed();
  }

  happened(told: Happening, isPast: boolean): void {
    if (told.kind === "query" && OWN_QUERY.test(told.name)) return;
    const happening = isPast ? told : this.#asNews(told);
    if (happening === undefined) return;
    if (!("names" in happening)) {
      this.timeline.add(happening);
      if (!isPast && "payload" in happening) this.figureHistory.countMessage(happening.atMs);
      this.#changed();
      return;
    }
    for (const part of this.#tagChanges.explain(happening, isPast)) this.timeline.add(part);
    for (const name of happening.names) {
      this.#setCondition(name, happening, isPast);
      if (happening.kind === "member-reap" && !isPast) this.#remove(name);
    }
    if (!isPast) {
      for (const record of happening.members ?? []) {
        if (happening.kind !== "member-reap") this.#take(record, happening.atMs, true);
      }
      this.figureHistory.countMembers(this.#counts, happening.atMs);
    }
    this.#changed();
  }

  coordinatesKnown(coordinates: ReadonlyMap<string, Coordinate>): void {
    // Members that are away keep their places on the map.
    const kept = [...this.#coordinates].filter(([name]) => this.#members.has(name));
    this.#coordinates = new Map([...kept, ...coordinates]);
    for (const member of this.#members.values()) this.#put(this.#placed(member));
    this.#changed();
  }

  servicesListed(services: readonly ServiceJson[], atMs: number): void {
    const before = this.#comparedServices;
    // An agent that has not found its cluster knows only its own services.
    this.#comparedServices = this.status.doubt === "" ? services : undefined;
    if (before !== undefined && this.#comparedServices !== undefined) {
      for (const change of instanceChanges(before, services, atMs)) this.timeline.add(change);
    }
    this.services = this.services.withList(services);
    this.#changed();
  }

  detailsRead(service: ServiceJson): void {
    this.services = this.services.withDetails(service);
    this.#changed();
  }

  figuresRead(figures: AgentFigures, atMs: number): void {
    const isRenamed = figures["agent"]?.["name"] !== this.ownName;
    this.figures = figures;
    this.figureHistory.read(figures, atMs);
    if (isRenamed) for (const member of this.#members.values()) this.#put(this.#placed(member));
    this.#changed();
  }

  /**
   * The estimated round-trip time between two members in ms; `undefined` if one has no coordinate.
   */
  rttMs(from: string, to: string): number | undefined {
    return rttBetween(this.#coordinates.get(from), this.#coordinates.get(to));
  }

  /**
   * Removes changes that are no news: suspicions of members that have failed, and refutations of
   * suspicions that are not known.
   */
  #asNews(happening: Happening): Happening | undefined {
    const { kind } = happening;
    if (kind !== "member-suspected" && kind !== "suspicion-refuted") return happening;
    const before = kind === "member-suspected" ? "alive" : "suspect";
    const names = happening.names.filter((name) => this.#members.get(name)?.condition === before);
    return names.length === 0 ? undefined : { ...happening, names };
  }

  #changed(): void {
    this.revision += 1;
    for (const listener of this.#listeners) listener();
  }

  /**
   * Takes over a member from the agent's list. The list does not contain suspicions, so a suspicion
   * continues while the status is alive.
   */
  #take(record: Listed, atMs: number, isExact: boolean): void {
    const { name, address, tags, protocol, status } = record;
    const before = this.#members.get(name);
    const last = this.#lastChanges.get(name);
    const isSuspect = status === "alive" && last?.condition === "suspect";
    const condition: Condition = isSuspect ? "suspect" : status === "none" ? "alive" : status;
    if (
      before?.condition === condition &&
      before.address === address &&
      hasSameTags(before.tags, tags) &&
      before.protocol.version === protocol.version
    ) {
      return;
    }
    // The list has overtaken the events, so the last one no longer dates anything.
    if (isExact && last?.condition !== condition) this.#lastChanges.delete(name);
    const isKnown = before?.condition === condition;
    const since =
      last?.condition === condition
        ? { sinceMs: last.atMs, isSinceExact: true }
        : isKnown
          ? { sinceMs: before.sinceMs, isSinceExact: before.isSinceExact }
          : { sinceMs: atMs, isSinceExact: isExact };
    const view = { name, address, tags, protocol, condition, ...since };
    this.#put(this.#placed({ ...view, coordinate: undefined, rttMs: undefined }));
  }

  #setCondition(name: string, { kind, atMs }: MemberHappening, isPast: boolean): void {
    const condition = CONDITION_AFTER[kind];
    if (condition === undefined) return;
    const last = this.#lastChanges.get(name);
    if (last !== undefined && last.atMs > atMs) return;
    // A suspicion from before the page was opened is over by now.
    if (condition === "suspect" && isPast) return;
    // A member that joins was away before, even if nobody has noticed it.
    const isNew = last?.condition !== condition || kind === "member-join";
    if (isNew) this.#lastChanges.set(name, { condition, atMs });
    const member = this.#members.get(name);
    if (member === undefined) return;
    if (!isPast && (isNew || member.condition !== condition)) {
      this.#put(this.#placed({ ...member, condition, sinceMs: atMs, isSinceExact: true }));
    } else if (isPast && isNew && member.condition === condition) {
      // The past comes oldest first, so the last change to this condition stays.
      this.#put({ ...member, sinceMs: atMs, isSinceExact: true });
    }
  }

  #placed(member: MemberView): MemberView {
    const coordinate = this.#coordinates.get(member.name);
    const own = this.ownName === undefined ? undefined : this.#coordinates.get(this.ownName);
    const estimateMs = member.name === this.ownName ? 0 : rttBetween(own, coordinate);
    const rttMs = isGone(member) ? undefined : estimateMs;
    if (member.coordinate === coordinate && member.rttMs === rttMs) return member;
    return { ...member, coordinate, rttMs };
  }

  #put(member: MemberView): void {
    const before = this.#members.get(member.name);
    if (before === member) return;
    if (before === undefined) this.#namesChanged();
    else this.#counts[before.condition] -= 1;
    this.#counts[member.condition] += 1;
    this.#members.set(member.name, member);
    this.#membersChanged();
  }

  #remove(name: string): void {
    const member = this.#members.get(name);
    if (member === undefined) return;
    this.#counts[member.condition] -= 1;
    this.#members.delete(name);
    this.#lastChanges.delete(name);
    this.#tagChanges.forget(name);
    this.#namesChanged();
    this.#membersChanged();
  }

  #namesChanged(): void {
    this.#names = undefined;
    this.#shortNames = undefined;
  }

  #membersChanged(): void {
    this.#sorted = undefined;
    this.memberRevision += 1;
  }
}

function rttBetween(
  one: Coordinate | undefined,
  other: Coordinate | undefined,
): number | undefined {
  if (one === undefined || other === undefined || !areCompatible(one, other)) return undefined;
  return estimatedRttSeconds(one, other) * 1_000;
}

function hasSameTags(
  one: Readonly<Record<string, string>>,
  other: Readonly<Record<string, string>>,
): boolean {
  const keys = Object.keys(one);
  return keys.length === Object.keys(other).length && keys.every((key) => one[key] === other[key]);
}
