/**
 * Judges a history by the promise about members in the README. It knows what really happened to each process, and
 * what each of our members has shown.
 */
import type { Member, SerfEvent } from "@x/serf";

/** News of a start or a stop has reached everybody after this time. */
const NEWS_MS = 10_000;
/** A member that misses the refutation of a force-leave waits `stuckLeavingMs`, and then for its reaper. */
const REFUTATION_MS = 76_000;
/** After a fault of the network: a reconnect, a suspicion that nobody confirms, and the hold of a flapping member. */
export const RECOVERY_MS = 150_000;

type Status = Member["status"] | "absent";

/** The events that may follow each other, for one member. */
const NEXT_EVENTS: Readonly<Record<string, readonly string[]>> = {
  "member-reap": ["member-join"],
  "member-join": ["member-update", "member-failed", "member-leave"],
  "member-update": ["member-update", "member-failed", "member-leave"],
  "member-failed": ["member-join", "member-leave", "member-reap"],
  "member-leave": ["member-join", "member-reap"],
};

/** What one member shows of another one. */
interface View {
  status: Status;
  /** Address and tags. */
  record: string;
  lastEvent: string;
  /** The last lives that it has seen alive, and gone after their end. */
  alive?: Life | undefined;
  gone?: Life | undefined;
  /** The last life of which it has shown the leave. */
  left?: Life | undefined;
}

/** One process. */
export class Life {
  readonly name: string;
  readonly title: string;
  readonly isOurs: boolean;
  readonly startMs: number;
  /** Address and tags, as they are now. */
  record = "";
  /** When it began to leave, or crashed. */
  endMs = Infinity;
  stoppedMs = Infinity;
  end: "leave" | "crash" | undefined;
  /** Before this time it may be shown wrongly, and may show others wrongly. */
  settledMs = Infinity;
  /** The same, for the first only: somebody has said that it has left. */
  refutedMs = 0;
  /** The last force-leave after its end, by a member that showed it as gone. */
  forced: { readonly prune: boolean; readonly by: Life } | undefined;
  /** The senders of all force-leaves. */
  readonly forcedBy: string[] = [];
  /** Whether it was cut off at some time, or started during a cut. */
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

/** Address and tags as one text. */
export function recordOf(address: string, tags: Member["tags"]): string {
  return `${address} ${JSON.stringify(tags)}`;
}

export class MembershipGuaranteeChecker {
  readonly problems: string[] = [];
  readonly counts = new Map<string, number>();
  /** The last life of each name. */
  readonly lives = new Map<string, Life>();
  readonly #hasReference: boolean;
  /** Until this time a member may have missed news: it was away, or gets datagrams late. */
  readonly #awayUntilMs = new Map<string, number>();
  readonly #earlier = new Map<Life, Life>();

  constructor(hasReference: boolean) {
    this.#hasReference = hasReference;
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

  /** These members are paused or cut off until this time. */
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

  hear(me: Life, event: SerfEvent, nowMs: number): void {
    if (!("members" in event)) return;
    for (const { name } of event.members) {
      const view = me.view(name);
      if (NEXT_EVENTS[view.lastEvent]?.includes(event.kind) !== true) {
        this.#fault(nowMs, `${me.title} gets ${event.kind} of ${name} after ${view.lastEvent}`);
      }
      view.lastEvent = event.kind;
    }
  }

  /** Each change of a list, however short. */
  show(me: Life, name: string, member: Member | undefined, nowMs: number): void {
    const view = me.view(name);
    const life = this.lives.get(name);
    const was = view.status;
    view.status = member?.status ?? "absent";
    view.record = member === undefined ? "" : recordOf(member.endpoint.address, member.tags);
    if (life === undefined || view.status === was || me.endMs < Infinity) return;
    if (view.status === "alive") {
      // What waited during a pause is read after it.
      const isLate = nowMs - (this.#awayUntilMs.get(me.name) ?? -Infinity) < 1_000;
      // If either was cut off, others may have later news of the life than this member had at its end.
      const isExcused = isLate || life.wasAway || me.wasAway;
      if (view.gone === life && nowMs > life.stoppedMs + NEWS_MS && !isExcused) {
        this.#fault(nowMs, `${me.title} shows ${life.title} as alive again, but it has ended`);
      }
      if (life.stoppedMs > nowMs) view.alive = life;
      return;
    }
    if (view.status !== "leaving" && life.endMs <= nowMs) view.gone = life;
    if (view.status === "left" && life.endMs <= nowMs) view.left = life;
    this.#checkLiving(me, life, nowMs);
  }

  /** Call it every second. */
  tick(nowMs: number): void {
    for (const me of this.#running()) {
      for (const life of this.lives.values()) this.#checkLiving(me, life, nowMs);
    }
  }

  /** Call it when the cluster is at rest. */
  finish(nowMs: number): void {
    for (const me of this.#running()) {
      for (const life of this.lives.values()) {
        const { record, status } = me.view(life.name);
        const isRight =
          life.endMs === Infinity
            ? status === "alive" && record === life.record
            : this.#endings(me, life).includes(status);
        const truth = life.end ?? life.record;
        if (isRight) continue;
        this.#fault(nowMs, `${me.title} ends with ${life.title} (${truth}) as ${status} ${record}`);
      }
    }
  }

  #checkLiving(me: Life, life: Life, nowMs: number): void {
    if (life.endMs < Infinity || nowMs < Math.max(me.settledMs, life.settledMs)) return;
    if (this.isDisturbed(me.name, nowMs) || this.isDisturbed(life.name, nowMs)) return;
    // A force-leave waits while its sender is away.
    if (nowMs < life.refutedMs || life.forcedBy.some((by) => this.isDisturbed(by, nowMs))) return;
    this.count("looks at living members");
    const { status } = me.view(life.name);
    if (status !== "alive") this.#fault(nowMs, `${me.title} shows ${life.title} as ${status}`);
  }

  /** How a member may show a life that has ended. */
  #endings(me: Life, life: Life): readonly Status[] {
    const { alive, status } = me.view(life.name);
    const { forced } = life;
    // Whoever has missed the whole life may still show the end of the one before.
    if (alive !== life && (status === "absent" || this.#earlier.has(life))) {
      return ["absent", "failed", "left"];
    }
    // It is known as long as its sender runs.
    const isKnown = forced?.by.endMs === Infinity;
    if (isKnown && forced.prune && forced.by.isOurs) {
      this.count("prunes that were due");
      return ["absent"];
    }
    if (isKnown && !forced.prune) return ["left", "absent"];
    if (life.forcedBy.length > 0) return ["absent", "failed", "left"];
    if (life.end === "crash") {
      this.count("crashes that were due");
      // HashiCorp's members that have missed a life call its crash a leave.
      return this.#hasReference && this.#earlier.has(life) ? ["failed", "left"] : ["failed"];
    }
    this.count("leaves that were due");
    const isHeard = this.#running().some((other) => other.view(life.name).left === life);
    return isHeard ? ["left"] : ["left", "failed"];
  }

  /** Our members that have not begun to leave. */
  #running(): readonly Life[] {
    return [...this.lives.values()].filter(({ endMs, isOurs }) => isOurs && endMs === Infinity);
  }

  #fault(nowMs: number, text: string): void {
    this.problems.push(`${Math.round(nowMs)} ms: ${text}`);
  }
}
