/**
 * Checks a history against the membership guarantees in the README, by comparing what really
 * happened to each process with the member lists of our members.
 */
import type { Member, SerfEvent } from "@x/serf";

/** Time allowed for every member to learn that a process has started or stopped. */
const PROPAGATION_MS = 10_000;
/**
 * Time allowed to undo the force-leave of a live member. A member that misses the refutation waits
 * for `stuckLeavingMs` and then for its next reaper pass.
 */
const REFUTATION_MS = 76_000;
/**
 * Time allowed to recover from a network fault. It covers a reconnect, an unconfirmed suspicion and
 * a flap damping hold.
 */
export const RECOVERY_MS = 150_000;

type Status = Member["status"] | "absent";

/** Maps each member event to the events that may follow it for the same member. */
const NEXT_EVENTS: Readonly<Record<string, readonly string[]>> = {
  "member-reap": ["member-join"],
  "member-join": ["member-update", "member-failed", "member-leave"],
  "member-update": ["member-update", "member-failed", "member-leave"],
  "member-failed": ["member-join", "member-leave", "member-reap"],
  "member-leave": ["member-join", "member-reap"],
};

/** An observer's view of one member. */
interface View {
  status: Status;
  /** The member's address and tags, formatted by `recordOf`. */
  record: string;
  lastEvent: string;
  /** The latest process that the observer saw alive. `gone` is the latest that it saw end. */
  alive?: Life | undefined;
  gone?: Life | undefined;
  /** The latest process that the observer saw leave. */
  left?: Life | undefined;
}

/** The lifetime of one member process, from start to exit. */
export class Life {
  readonly name: string;
  readonly title: string;
  readonly isOurs: boolean;
  readonly startMs: number;
  /** The current address and tags, formatted by `recordOf`. */
  record = "";
  /** Time at which the process started to leave or crashed. */
  endMs = Infinity;
  stoppedMs = Infinity;
  end: "leave" | "crash" | undefined;
  /** Until this time, the process and its peers may have stale views of each other. */
  settledMs = Infinity;
  /** Until this time, peers may list the process wrongly because of a force-leave. */
  refutedMs = 0;
  /** The last force-leave issued after the exit, by a member that knew the process was gone. */
  forced: { readonly prune: boolean; readonly by: Life } | undefined;
  /** Names of all members that issued a force-leave for this process. */
  readonly forcedBy: string[] = [];
  /** Whether the process was ever paused or partitioned, including at its start. */
  wasAway = false;
  readonly views = new Map<string, View>();

  constructor(name: string, number: number, isOurs: boolean, startMs: number) {
    this.name = name;
    this.title = `${name}#${number}`;
    this.isOurs = isOurs;
    this.startMs = startMs;
  }

  view(name: string): View {
    const view = this.views.get(name) ?? { status: "absent", record: "", lastEvent: "member-reap" };
    this.views.set(name, view);
    return view;
  }
}

/** Formats an address and tags as one string for comparison. */
export function recordOf(address: string, tags: Member["tags"]): string {
  return `${address} ${JSON.stringify(tags)}`;
}

export class MembershipGuaranteeChecker {
  readonly problems: string[] = [];
  readonly counts = new Map<string, number>();
  /** The latest process for each member name. */
  readonly lives = new Map<string, Life>();
  readonly #hasHashiCorpMembers: boolean;
  /**
   * For each member, the end of the outage during which it misses updates or receives them late.
   */
  readonly #awayUntilMs = new Map<string, number>();
  readonly #earlier = new Map<Life, Life>();

  constructor(hasHashiCorpMembers: boolean) {
    this.#hasHashiCorpMembers = hasHashiCorpMembers;
  }

  count(what: string): void {
    this.counts.set(what, (this.counts.get(what) ?? 0) + 1);
  }

  start(life: Life): void {
    const earlier = this.lives.get(life.name);
    if (earlier !== undefined) this.#earlier.set(life, earlier);
    this.lives.set(life.name, life);
    life.wasAway = life.startMs < (this.#awayUntilMs.get(life.name) ?? 0);
  }

  /** Records that the named members are paused or partitioned until `untilMs`. */
  disturb(names: readonly string[], untilMs: number): void {
    for (const name of names) {
      const life = this.lives.get(name);
      if (life?.stoppedMs === Infinity) life.wasAway = true;
      this.#awayUntilMs.set(name, Math.max(untilMs, this.#awayUntilMs.get(name) ?? 0));
    }
  }

  isDisturbed(name: string, nowMs: number): boolean {
    return nowMs < (this.#awayUntilMs.get(name) ?? -Infinity) + RECOVERY_MS;
  }

  force(by: Life, name: string, prune: boolean, shown: string, nowMs: number): void {
    const life = this.lives.get(name);
    if (life === undefined) return;
    life.refutedMs = nowMs + REFUTATION_MS;
    life.forcedBy.push(by.name);
    const isGone = life.stoppedMs < nowMs && (shown === "failed" || shown === "left");
    if (isGone && life.forced?.prune !== true) life.forced = { prune, by };
  }

  hear(observer: Life, event: SerfEvent, nowMs: number): void {
    if (!("members" in event)) return;
    for (const { name } of event.members) {
      const view = observer.view(name);
      if (NEXT_EVENTS[view.lastEvent]?.includes(event.kind) !== true) {
        this.#addViolation(
          nowMs,
          `${observer.title} gets ${event.kind} of ${name} after ${view.lastEvent}`,
        );
      }
      view.lastEvent = event.kind;
    }
  }

  /** Records and checks a change in the member list of `observer`, even a transient change. */
  show(observer: Life, name: string, member: Member | undefined, nowMs: number): void {
    const view = observer.view(name);
    const life = this.lives.get(name);
    const was = view.status;
    view.status = member?.status ?? "absent";
    view.record = member === undefined ? "" : recordOf(member.endpoint.address, member.tags);
    if (life === undefined || view.status === was || observer.endMs < Infinity) return;
    if (view.status === "alive") {
      // A member that has just resumed still processes stale packets queued during its pause.
      const isLate = nowMs - (this.#awayUntilMs.get(observer.name) ?? -Infinity) < 1_000;
      // If either member was partitioned, peers may hold a newer alive message for the process than
      // the observer had when the process ended.
      const isExcused = isLate || life.wasAway || observer.wasAway;
      if (view.gone === life && nowMs > life.stoppedMs + PROPAGATION_MS && !isExcused) {
        this.#addViolation(
          nowMs,
          `${observer.title} shows ${life.title} as alive again, but it has ended`,
        );
      }
      if (life.stoppedMs > nowMs) view.alive = life;
      return;
    }
    if (view.status !== "leaving" && life.endMs <= nowMs) view.gone = life;
    if (view.status === "left" && life.endMs <= nowMs) view.left = life;
    this.#checkLiving(observer, life, nowMs);
  }

  /** Checks that running members are listed as alive. Call it every second. */
  tick(nowMs: number): void {
    for (const observer of this.#running()) {
      for (const life of this.lives.values()) this.#checkLiving(observer, life, nowMs);
    }
  }

  /** Checks the final member lists. Call it after the cluster has settled. */
  finish(nowMs: number): void {
    for (const observer of this.#running()) {
      for (const life of this.lives.values()) {
        const { record, status } = observer.view(life.name);
        const isRight =
          life.endMs === Infinity
            ? status === "alive" && record === life.record
            : this.#allowedFinalStatuses(observer, life).includes(status);
        const truth = life.end ?? life.record;
        if (isRight) continue;
        this.#addViolation(
          nowMs,
          `${observer.title} ends with ${life.title} (${truth}) as ${status} ${record}`,
        );
      }
    }
  }

  #checkLiving(observer: Life, life: Life, nowMs: number): void {
    if (life.endMs < Infinity || nowMs < Math.max(observer.settledMs, life.settledMs)) return;
    if (this.isDisturbed(observer.name, nowMs) || this.isDisturbed(life.name, nowMs)) return;
    // A force-leave from a paused or partitioned member may arrive late.
    if (nowMs < life.refutedMs || life.forcedBy.some((by) => this.isDisturbed(by, nowMs))) return;
    this.count("looks at living members");
    const { status } = observer.view(life.name);
    if (status !== "alive")
      this.#addViolation(nowMs, `${observer.title} shows ${life.title} as ${status}`);
  }

  /** Returns the statuses that `observer` may list for a process that has ended. */
  #allowedFinalStatuses(observer: Life, life: Life): readonly Status[] {
    const { alive, status } = observer.view(life.name);
    const { forced } = life;
    // An observer that never saw this process may still list the final status of its predecessor.
    if (alive !== life && (status === "absent" || this.#earlier.has(life))) {
      return ["absent", "failed", "left"];
    }
    // A force-leave is only guaranteed to propagate while its sender keeps running.
    const isKnown = forced?.by.endMs === Infinity;
    if (isKnown && forced.prune && forced.by.isOurs) {
      this.count("prunes that were due");
      return ["absent"];
    }
    if (isKnown && !forced.prune) return ["left", "absent"];
    if (life.forcedBy.length > 0) return ["absent", "failed", "left"];
    if (life.end === "crash") {
      this.count("crashes that were due");
      // A HashiCorp Serf member that missed the restart can report this crash as a leave.
      return this.#hasHashiCorpMembers && this.#earlier.has(life) ? ["failed", "left"] : ["failed"];
    }
    this.count("leaves that were due");
    const isHeard = this.#running().some((other) => other.view(life.name).left === life);
    return isHeard ? ["left"] : ["left", "failed"];
  }

  /** Returns our running members that have not started to leave. */
  #running(): readonly Life[] {
    return [...this.lives.values()].filter(({ endMs, isOurs }) => isOurs && endMs === Infinity);
  }

  #addViolation(nowMs: number, text: string): void {
    this.problems.push(`${Math.round(nowMs)} ms: ${text}`);
  }
}
