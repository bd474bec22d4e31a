/**
 * Does for a member's services what needs a clock or a network: it keeps the present state, runs the
 * checks that the state has, and writes the log. Every decision is that of `applyChange`.
 *
 * Its owner announces and stores each new state: `agent-services.ts` in our agent, and
 * `sidecar-checks.ts` beside any other.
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
import { RejectedChangeError } from "./rejected-change-error.ts";

/** A check with a long time-out delays a start or reload only this long. */
const FIRST_RESULT_WAIT_MS = 10_000;

/**
 * The answer to a registration waits only this long for the first results. The program that registers
 * may not answer its own check until the call has returned.
 */
const REGISTER_WAIT_MS = 1_000;

/** A whole configuration. */
export type DeclaringChange = Extract<MemberChange, { readonly kind: "start" | "reload" }>;

/** A client's change that may bring new checks. A removal may bring a configured one back. */
export type RegisteringChange = Extract<
  MemberChange,
  { readonly kind: "register" | "deregister" | "deregister-check" }
>;

/** The code that runs checks. */
export interface ChecksModule {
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
  /** It is first called when the member may get an instance or a check. */
  readonly loadChecks: () => ChecksModule | Promise<ChecksModule>;
}

/** The present moment. */
export function now(): Now {
  return { monotonicMs: performance.now(), unixMs: Date.now() };
}

/** What a change would do to a state. @throws {RejectedChangeError} */
export function applyOrThrow(state: MemberState, change: MemberChange): AcceptedChange {
  const outcome = applyChange(state, change, now());
  if (outcome.faults !== undefined) throw new RejectedChangeError(outcome.faults);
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
  #pendingState: MemberState | undefined;
  #checksModule: ChecksModule | undefined;
  #loading: Promise<void> | undefined;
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

  /** Applies a change at once. @throws {RejectedChangeError} */
  apply(change: MemberChange): AcceptedChange {
    const before = this.#state;
    const accepted = applyOrThrow(before, change);
    this.#state = accepted.state;
    for (const { topic, level, text } of accepted.notes) this.#logs[topic]?.(level, text);
    if (accepted.state.document !== before.document) {
      this.#warnOfNewChecks(before);
      this.#reconcileChecks();
    }
    this.#scheduleTimer();
    this.#ports.onChange(change, before);
    return accepted;
  }

  /**
   * Applies a configuration when its new checks have run once, so that it disturbs no healthy instance.
   * Until then the state is as before. Configurations apply one after the other.
   *
   * @throws {RejectedChangeError}
   */
  declare(change: DeclaringChange): Promise<AcceptedChange> {
    const declared = this.#lastDeclaration.then(async () => {
      const { state } = applyOrThrow(this.#state, change);
      if (state.instances.length + state.memberChecks.length > 0) await this.#loadChecks();
      try {
        this.#pendingState = state;
        this.#reconcileChecks();
        await this.#awaitNewChecks(this.#state, state, FIRST_RESULT_WAIT_MS);
        return this.apply({ ...change, firstResults: this.#lastResults() });
      } finally {
        this.#pendingState = undefined;
        this.#reconcileChecks();
      }
    });
    this.#lastDeclaration = declared.catch(() => undefined);
    return declared;
  }

  /**
   * Applies a change at once, in the order of the calls. Only the answer waits for its new checks.
   *
   * @throws {RejectedChangeError}
   */
  async register(change: RegisteringChange): Promise<AcceptedChange> {
    await this.#loadChecks();
    const before = this.#state;
    // A reload that waits may have run one of them already.
    const accepted = this.apply({ ...change, firstResults: this.#lastResults() });
    await this.#awaitNewChecks(before, accepted.state, REGISTER_WAIT_MS);
    return accepted;
  }

  /** Runs the scripts that do not pass once more, as if for the first time. */
  async retryScripts(waitMs: number): Promise<void> {
    const failing = checksOf(this.#state).filter(
      ({ definition, state }) => definition.kind === "script" && state !== "passing",
    );
    await waitAllWithTimeout(
      failing.flatMap(({ key }) => this.#running.get(key)?.startOver() ?? []),
      waitMs,
    );
  }

  /** Stops all checks, and kills scripts that are running. */
  close(): void {
    this.#isClosed = true;
    this.#reconcileChecks();
    this.#scheduleTimer();
  }

  /** All callers wait for one promise, and so go on in their order. */
  #loadChecks(): Promise<void> {
    return (this.#loading ??= Promise.resolve(this.#ports.loadChecks()).then(
      (code) => void (this.#checksModule = code),
      (error: unknown) => {
        this.#loading = undefined;
        throw error;
      },
    ));
  }

  #awaitNewChecks(before: MemberState, after: MemberState, waitMs: number): Promise<void> {
    const known = new Set(checksOf(before).map(({ key }) => key));
    const added = checksOf(after).filter(({ key }) => !known.has(key));
    return waitAllWithTimeout(
      added.flatMap(({ key }) => this.#running.get(key)?.firstResult ?? []),
      waitMs,
    );
  }

  #lastResults(): NewChecks["firstResults"] {
    const results = new Map<string, CheckResult>();
    for (const [key, { lastResult }] of this.#running) if (lastResult) results.set(key, lastResult);
    return results;
  }

  /** Starts and stops checks, so that those of the states run. */
  #reconcileChecks(): void {
    const states = this.#isClosed ? [] : [this.#state, this.#pendingState ?? []].flat();
    const wanted = new Map(
      states.flatMap(checksOf).map(({ key, definition }) => [key, definition]),
    );
    for (const [key, check] of this.#running) {
      if (wanted.has(key)) continue;
      check.close();
      this.#running.delete(key);
    }
    for (const [key, definition] of wanted) {
      if (definition.kind === "ttl" || this.#running.has(key) || this.#checksModule === undefined)
        continue;
      const check = new this.#checksModule.RunningCheck(definition, {
        environment: this.#ports.environment,
        onResult: (result) => {
          const { state } = this.apply({ kind: "result", key, ...result });
          return checksOf(state).some((each) => each.key === key && hasFirstFailure(each));
        },
      });
      this.#running.set(key, check);
    }
  }

  #warnOfNewChecks(before: MemberState): void {
    const known = new Set(checksOf(before).map(({ key }) => key));
    const { instances, memberChecks } = this.#state;
    const owners = instances.map(({ definition: { fields }, checks }) => ({ fields, checks }));
    for (const { fields, checks } of [...owners, { fields: undefined, checks: memberChecks }]) {
      const added = checks.filter(({ key }) => !known.has(key)).map(({ definition }) => definition);
      for (const text of this.#checksModule?.definitionWarnings({ fields, checks: added }) ?? [])
        this.#logs.services?.("WARN", text);
    }
  }

  /** A timer that is early is harmless, so most changes leave it as it is. */
  #scheduleTimer(): void {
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
async function waitAllWithTimeout(
  promises: readonly Promise<void>[],
  waitMs: number,
): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  await Promise.race([
    Promise.all(promises),
    new Promise((resolve) => (timer = setTimeout(resolve, waitMs))),
  ]);
  clearTimeout(timer);
}
