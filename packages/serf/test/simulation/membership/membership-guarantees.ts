/**
 * Checks a simulation run against the membership guarantees in docs/guides/failure-detection.md. It
 * compares what really happened to each process with the member lists of the members that run our
 * implementation.
 */
import type { Member, SerfEvent } from "@x/serf";

/** Time allowed for every member to learn that a process has started or stopped. */
const PROPAGATION_MS = 10_000;
/**
 * The time allowed for a live member to be listed as alive again after a force-leave. A peer that
 * misses the member's refutation corrects its list only after `stuckLeavingMs`, at its next reaper
 * pass.
 */
const REFUTATION_MS = 76_000;
/**
 * The time allowed to recover from a network fault. It is long enough for a reconnect, the timeout
 * of a suspicion that no peer confirms, and the period for which flap damping keeps a member listed
 * as failed.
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

/** What one member (the observer) knows about another member. */
interface View {
  status: Status;
  /** The member's address and tags, formatted by `recordOf`. */
  record: string;
  lastEvent: string;
  /** The member's latest process that the observer listed as alive. */
  alive?: Life | undefined;
  /** The member's latest process that the observer saw fail, leave or disappear from the list. */
  gone?: Life | undefined;
  /** The member's latest process that the observer listed as left. */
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
  /**
   * The deadline for refuting the latest force-leave. Until then, peers may list the process with a
   * status other than `alive` although it is running.
   */
  refutedMs = 0;
  /**
   * The latest force-leave that was issued after the process had stopped, by a member that listed
   * it as failed or left. Once this is a prune, later force-leaves do not replace it.
   */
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
   * For each member, the time at which its latest pause or partition ends. Until then, the member
   * misses updates or receives them late.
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

  /**
   * Records and checks a change in the member list of `observer`. It is called for every change, so
   * that even a briefly wrong status is detected.
   */
  show(observer: Life, name: string, member: Member | undefined, nowMs: number): void {
    const view = observer.view(name);
    const life = this.lives.get(name);
    const was = view.status;
    view.status = member?.status ?? "absent";
    view.record = member === undefined ? "" : recordOf(member.endpoint.address, member.tags);
    if (life === undefined || view.status === was || observer.endMs < Infinity) return;
    if (view.status === "alive") {
      // An observer that has just resumed may list a stopped process as alive, because it is still
      // processing stale packets that were queued during its pause.
      const isLate = nowMs - (this.#awayUntilMs.get(observer.name) ?? -Infinity) < 1_000;
      // After a pause or partition of either member, the observer may have missed the latest alive
      // message of the process. That message can still arrive from a peer after the process has
      // ended, and legitimately revives it in the observer's list.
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

  /** Checks that running members are listed as alive. Call this once per simulated second. */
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
        const isCorrect =
          life.endMs === Infinity
            ? status === "alive" && record === life.record
            : this.#allowedFinalStatuses(observer, life).includes(status);
        const truth = life.end ?? life.record;
        if (isCorrect) continue;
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
    // Skip the check while a force-leave may still be in effect. If its sender was paused or
    // partitioned, the force-leave may arrive late.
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
    // An observer that never saw this process alive may not list it at all, or may still list the
    // final status of an earlier process with the same name.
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
      // If an earlier process with this name left, a HashiCorp Serf member that missed the restart
      // still lists the name as left. It can then make its peers record this crash as a leave.
      return this.#hasHashiCorpMembers && this.#earlier.has(life) ? ["failed", "left"] : ["failed"];
    }
    this.count("leaves that were due");
    const isLeaveKnown = this.#running().some((other) => other.view(life.name).left === life);
    return isLeaveKnown ? ["left"] : ["left", "failed"];
  }

  /** Returns the running processes of our implementation that have not started to leave. */
  #running(): readonly Life[] {
    return [...this.lives.values()].filter(({ endMs, isOurs }) => isOurs && endMs === Infinity);
  }

  #addViolation(nowMs: number, text: string): void {
    this.problems.push(`${Math.round(nowMs)} ms: ${text}`);
  }
}
