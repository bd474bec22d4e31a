/**
 * Does for a member's services what needs a clock or a network: it keeps the present state, runs the
 * checks that the state has, and writes the log. Every decision is that of `applyChange`.
 *
 * Its owner announces and stores each new state: `agent-services.ts` in our agent, and
 * `remote-instances.ts` beside any other.
 */
import {
  type AcceptedChange,
  applyChange,
  type CheckResult,
  checksOf,
  emptyMember,
  hasFirstFailure,
  type MemberChange,
  type MemberNote,
  type MemberSettings,
  type MemberState,
  type NewChecks,
  type Now,
  waitMsOf,
} from "@x/services/internal";
import { documentHash } from "@x/services/node";
import { startLongTimer } from "@x/swim/internal";
import { limitLines, type WriteLine } from "../../log/line-limit.ts";
import type { definitionWarnings } from "../checks/definition-warnings.ts";
import type { CheckPorts, RunningCheck } from "../checks/running-check.ts";
import { RefusedChange } from "./refused-change.ts";

/** A check with a long time-out delays a start or reload only this long. */
const FIRST_RESULT_WAIT_MS = 10_000;

/** A change that may bring new checks. */
export type DeclaringChange = Extract<
  MemberChange,
  { readonly kind: "start" | "reload" | "register" | "deregister" | "deregister-check" }
>;

/** The code that runs checks. */
export interface CheckCode {
  readonly RunningCheck: typeof RunningCheck;
  readonly definitionWarnings: typeof definitionWarnings;
}

/** What the driver needs from the program that runs it. */
export interface MemberPorts {
  readonly log: WriteLine;
  /** Whether its owner knows more of drains than their tags, so that they are worth a line. */
  readonly logsDrains?: boolean;
  /** Called with each new state, before the call that has made it returns. */
  readonly onChange: (change: MemberChange, before: MemberState) => void;
  readonly environment: CheckPorts["environment"];
  /** It is first called when the member gets an instance or a check. */
  readonly loadChecks: () => CheckCode | Promise<CheckCode>;
}

/** The present moment. */
export function now(): Now {
  return { monotonicMs: performance.now(), unixMs: Date.now() };
}

/** What a change would do to a state. @throws {RefusedChange} */
export function tried(state: MemberState, change: MemberChange): AcceptedChange {
  const outcome = applyChange(state, change, now());
  if (outcome.faults !== undefined) throw new RefusedChange(outcome.faults);
  return outcome;
}

/** The state before a start. */
export function newMember(settings: Omit<MemberSettings, "hash"> = {}): MemberState {
  return emptyMember({ ...settings, hash: documentHash });
}

/** The services of one member, from the change `start` until `close`. */
export class MemberDriver {
  readonly #ports: MemberPorts;
  readonly #logs: Readonly<Record<MemberNote["topic"], WriteLine | undefined>>;
  /** By their keys: the checks of the state, and those of a change that waits for its first results. */
  readonly #running = new Map<string, RunningCheck>();
  #state: MemberState;
  #coming: MemberState | undefined;
  #code: CheckCode | undefined;
  #lastDeclaration: Promise<unknown> = Promise.resolve();
  #timer: { readonly atMs: number; cancel(): void } | undefined;
  #isClosed = false;

  constructor(state: MemberState, ports: MemberPorts) {
    const { log, logsDrains = false } = ports;
    this.#state = state;
    this.#ports = ports;
    const drains = logsDrains ? limitLines("drains", log) : undefined;
    this.#logs = { services: limitLines("services", log), drains, setup: log };
  }

  get state(): MemberState {
    return this.#state;
  }

  /** Applies a change at once. @throws {RefusedChange} */
  apply(change: MemberChange): AcceptedChange {
    const before = this.#state;
    const accepted = tried(before, change);
    this.#state = accepted.state;
    for (const { topic, level, text } of accepted.notes) this.#logs[topic]?.(level, text);
    if (accepted.state.document !== before.document) {
      this.#warnOfNewChecks(before);
      this.#runChecks();
    }
    this.#plan();
    this.#ports.onChange(change, before);
    return accepted;
  }

  /**
   * Applies a change when its new checks have run once, so that it disturbs no healthy instance. Until
   * then the state is as before. Such changes run one after the other.
   *
   * @throws {RefusedChange}
   */
  declare(change: DeclaringChange, waitMs: number = FIRST_RESULT_WAIT_MS): Promise<AcceptedChange> {
    const declared = this.#lastDeclaration.then(async () => {
      const { state } = tried(this.#state, change);
      if (state.instances.length + state.memberChecks.length > 0)
        this.#code ??= await this.#ports.loadChecks();
      try {
        return this.apply({ ...change, firstResults: await this.#firstResults(state, waitMs) });
      } finally {
        this.#coming = undefined;
        this.#runChecks();
      }
    });
    this.#lastDeclaration = declared.catch(() => undefined);
    return declared;
  }

  /** Runs the scripts that do not pass once more, as if for the first time. */
  async retryScripts(waitMs: number): Promise<void> {
    const failing = checksOf(this.#state).filter(
      ({ definition, state }) => definition.kind === "script" && state !== "passing",
    );
    await allWithin(
      failing.flatMap(({ key }) => this.#running.get(key)?.startOver() ?? []),
      waitMs,
    );
  }

  /** Stops all checks, and kills scripts that are running. */
  close(): void {
    this.#isClosed = true;
    this.#runChecks();
    this.#plan();
  }

  async #firstResults(coming: MemberState, waitMs: number): Promise<NewChecks["firstResults"]> {
    this.#coming = coming;
    const started = this.#runChecks();
    await allWithin(
      started.map(([, check]) => check.firstResult),
      waitMs,
    );
    const results = new Map<string, CheckResult>();
    for (const [key, { lastResult }] of started) if (lastResult) results.set(key, lastResult);
    return results;
  }

  /** Starts and stops checks, so that those of the states run. @returns the ones that it has started. */
  #runChecks(): readonly (readonly [key: string, check: RunningCheck])[] {
    const states = this.#isClosed ? [] : [this.#state, this.#coming ?? []].flat();
    const wanted = new Map(
      states.flatMap(checksOf).map(({ key, definition }) => [key, definition]),
    );
    for (const [key, check] of this.#running) {
      if (wanted.has(key)) continue;
      check.close();
      this.#running.delete(key);
    }
    return [...wanted].flatMap(([key, definition]) => {
      if (definition.kind === "ttl" || this.#running.has(key) || this.#code === undefined)
        return [];
      const check = new this.#code.RunningCheck(definition, {
        environment: this.#ports.environment,
        onResult: (result) => {
          const { state } = this.apply({ kind: "result", key, ...result });
          return checksOf(state).some((each) => each.key === key && hasFirstFailure(each));
        },
      });
      this.#running.set(key, check);
      return [[key, check] as const];
    });
  }

  #warnOfNewChecks(before: MemberState): void {
    const known = new Set(checksOf(before).map(({ key }) => key));
    const { instances, memberChecks } = this.#state;
    const owners = instances.map(({ definition: { fields }, checks }) => ({ fields, checks }));
    for (const { fields, checks } of [...owners, { fields: undefined, checks: memberChecks }]) {
      const added = checks.filter(({ key }) => !known.has(key)).map(({ definition }) => definition);
      for (const text of this.#code?.definitionWarnings({ fields, checks: added }) ?? [])
        this.#logs.services?.("WARN", text);
    }
  }

  /** A timer that is early is harmless, so most changes leave it as it is. */
  #plan(): void {
    const present = now();
    const waitMs = this.#isClosed ? Infinity : waitMsOf(this.#state, present);
    const atMs = present.monotonicMs + waitMs;
    if (waitMs < Infinity && this.#timer !== undefined && this.#timer.atMs <= atMs) return;
    this.#timer?.cancel();
    this.#timer = undefined;
    if (waitMs === Infinity) return;
    const timer = startLongTimer(() => {
      this.#timer = undefined;
      this.apply({ kind: "time" });
    }, Math.ceil(waitMs));
    this.#timer = { atMs, cancel: () => timer.cancel() };
  }
}

/** Resolves when all have, or when the time is over. */
async function allWithin(promises: readonly Promise<void>[], waitMs: number): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  await Promise.race([
    Promise.all(promises),
    new Promise((resolve) => (timer = setTimeout(resolve, waitMs))),
  ]);
  clearTimeout(timer);
}
