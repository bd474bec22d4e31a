/**
 * The drains of the agent's own member, with their times and accounts. It logs each start and end.
 *
 * A drain of the member or of a service is a tag, which any client can set or delete, so this only
 * follows the tags. The drain of one instance exists only here.
 */
import type { Tags } from "@x/serf";
import { startLongTimer } from "@x/swim/node";
import { drainsInTags, targetFlag, targetKey, targetText } from "../drain-targets.ts";
import type { WriteLine } from "../log/line-limit.ts";
import type { Drain, DrainTarget } from "../rpc/service-calls.ts";

/** A drain whose time is over, and that could not be ended, is tried again after this time. */
const RETRY_MS = 10_000;

/** Who hears of the drains. */
export interface DrainPorts {
  readonly log: WriteLine;
  readonly onChange: () => void;
  /** The time of a drain is over. */
  readonly onDue: (drain: Drain) => void;
}

/** Has no drains until `restore` is called. */
export class OwnDrains {
  readonly #ports: DrainPorts;
  readonly #drains = new Map<string, Drain>();
  /** What is known of tags that are about to be set. */
  readonly #expected = new Map<string, Drain>();
  #timer: { cancel(): void } | undefined;
  #isTimed = false;

  constructor(ports: DrainPorts) {
    this.#ports = ports;
  }

  get all(): readonly Drain[] {
    return [...this.#drains.values()];
  }

  /** Takes the drains from before a restart. Those of tags count only if the tag is still there. */
  restore(saved: readonly Drain[], tags: Tags): void {
    for (const drain of drainsInTags(tags)) {
      const isSame = (each: Drain): boolean =>
        targetKey(each) === targetKey(drain) && each.reason === drain.reason;
      this.#drains.set(targetKey(drain), saved.find(isSame) ?? { ...drain, sinceMs: Date.now() });
    }
    for (const drain of saved)
      if (drain.id !== undefined) this.#drains.set(targetKey(drain), drain);
    for (const drain of this.all) {
      const advice = `'serf drain -off${targetFlag(drain)}' ends it`;
      this.#ports.log("WARN", `This member starts with a drain of ${drainText(drain)}: ${advice}`);
    }
  }

  /** From now on, drains end when their time is over. */
  startTimer(): void {
    this.#isTimed = true;
    this.#plan(0);
  }

  /** Runs a change that sets the tag of this drain. */
  async expect(drain: Drain, setTag: () => Promise<void>): Promise<void> {
    const key = targetKey(drain);
    this.#expected.set(key, drain);
    try {
      await setTag();
    } finally {
      if (this.#expected.get(key) === drain) this.#expected.delete(key);
    }
  }

  /** Call it with every new version of the tags. */
  followTags(tags: Tags): void {
    const present = new Map(drainsInTags(tags).map((drain) => [targetKey(drain), drain]));
    for (const [key, drain] of this.#drains) {
      if (drain.id === undefined && !present.has(key)) this.end(drain);
    }
    for (const [key, drain] of present) {
      const expected = this.#expected.get(key);
      if (expected?.reason === drain.reason) {
        this.#expected.delete(key);
        this.start(expected);
      } else if (this.#drains.get(key)?.reason !== drain.reason) this.start(drain);
    }
  }

  /** A drain that is started again keeps its age. */
  start(drain: Drain): void {
    const sinceMs = this.#drains.get(targetKey(drain))?.sinceMs ?? Date.now();
    this.#drains.set(targetKey(drain), { ...drain, sinceMs });
    this.#changed(`Drain started: ${drainText(drain)}`);
  }

  end(target: DrainTarget): void {
    const drain = this.#drains.get(targetKey(target));
    if (drain === undefined) return;
    this.#drains.delete(targetKey(target));
    this.#changed(`Drain ended: ${drainText({ ...drain, account: undefined })}`);
  }

  close(): void {
    this.#isTimed = false;
    this.#timer?.cancel();
  }

  #changed(line: string): void {
    this.#ports.log("INFO", line);
    this.#plan(0);
    this.#ports.onChange();
  }

  #plan(leastMs: number): void {
    this.#timer?.cancel();
    const nextMs = Math.min(...this.all.map(({ untilMs = Infinity }) => untilMs));
    if (!this.#isTimed || nextMs === Infinity) return;
    const endDue = (): void => {
      const due = this.all.filter(({ untilMs = Infinity }) => untilMs <= Date.now());
      this.#plan(due.length === 0 ? 0 : RETRY_MS);
      for (const drain of due) this.#ports.onDue(drain);
    };
    this.#timer = startLongTimer(endDue, Math.max(leastMs, nextMs - Date.now()));
  }
}

function drainText(drain: Drain): string {
  const { reason, account, untilMs } = drain;
  return [
    `${targetText(drain)}, reason ${JSON.stringify(reason)}`,
    ...(account === undefined ? [] : [`by ${JSON.stringify(account)}`]),
    ...(untilMs === undefined ? [] : [`until ${new Date(untilMs).toISOString()}`]),
  ].join(", ");
}
