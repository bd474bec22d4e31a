/**
 * Runs one member's services by performing the I/O for the pure state machine in `applyChange`. The
 * driver holds the current state, runs health checks and timers, and writes the log.
 *
 * The class that creates the driver is responsible for announcing and persisting each new state.
 * That class is `AgentServices` inside an agent, or `SidecarChecks` in a `serf check` process.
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

/** The longest time that startup or a reload waits for the first check results. */
const FIRST_RESULT_WAIT_MS = 10_000;

/**
 * The longest time that a registration waits for the first check results. It is short because the
 * registering application may be unable to serve its check until the call returns.
 */
const REGISTER_WAIT_MS = 1_000;

/** A change that replaces all configured services, at startup or on a reload. */
export type DeclaringChange = Extract<MemberChange, { readonly kind: "start" | "reload" }>;

/**
 * A client request that may start new health checks. Deregistrations are included, because removing
 * a registered entry can bring back a configured check that the entry had overridden.
 */
export type RegisteringChange = Extract<
  MemberChange,
  { readonly kind: "register" | "deregister" | "deregister-check" }
>;

/** The lazily loaded module that runs checks. */
export interface ChecksModule {
  readonly RunningCheck: typeof RunningCheck;
  readonly definitionWarnings: typeof definitionWarnings;
}

/** The callbacks and options of a `MemberDriver`. */
export interface MemberPorts {
  readonly log: WriteLine;
  /**
   * Whether to log drains. Default `false`. An agent enables this, because it starts the drains
   * itself and knows their details. `serf check` does not, because it sees only the drain tags.
   */
  readonly logsDrains?: boolean;
  /** Called synchronously after each state change. */
  readonly onChange: (change: MemberChange, before: MemberState) => void;
  readonly environment: CheckPorts["environment"];
  /** Loads the check runners. Not called until a change may add an instance or a check. */
  readonly loadChecks: () => ChecksModule | Promise<ChecksModule>;
}

/** Reads the monotonic clock and the wall clock. */
export function now(): Now {
  return { monotonicMs: performance.now(), unixMs: Date.now() };
}

/**
 * Computes the result of a change without committing it.
 *
 * @throws {RejectedChangeError}
 */
export function applyOrThrow(state: MemberState, change: MemberChange): AcceptedChange {
  const outcome = applyChange(state, change, now());
  if (outcome.faults !== undefined) throw new RejectedChangeError(outcome.faults);
  return outcome;
}

/** Creates the empty state to which the `start` change is applied. */
export function newMember(settings: Omit<MemberSettings, "hash"> = {}): MemberState {
  return emptyMember({ ...settings, hash: documentHash });
}

/** Runs the services of one member until `close` is called. */
export class MemberDriver {
  readonly #ports: MemberPorts;
  readonly #logs: Readonly<Record<MemberNote["topic"], WriteLine | undefined>>;
  /**
   * The running checks, by check key. This includes the checks of `#pendingState`, the
   * configuration that `declare` is about to apply.
   */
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

  /**
   * Applies a change at once.
   *
   * @throws {RejectedChangeError}
   */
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
   * Applies a complete configuration. Any checks that it adds are run once before it takes effect.
   * Otherwise a healthy instance would lose traffic until their first results arrive. Concurrent
   * calls are serialised.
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
   * Applies a registration or deregistration, and then waits up to `REGISTER_WAIT_MS` for the first
   * results of any new checks. Concurrent calls are applied in call order.
   *
   * @throws {RejectedChangeError}
   */
  async register(change: RegisteringChange): Promise<AcceptedChange> {
    await this.#loadChecks();
    const before = this.#state;
    // A reload in progress may already have run some of the checks that this change adds. Reuse
    // those results.
    const accepted = this.apply({ ...change, firstResults: this.#lastResults() });
    await this.#awaitNewChecks(before, accepted.state, REGISTER_WAIT_MS);
    return accepted;
  }

  /**
   * Reruns the script checks that are not passing, and waits up to `waitMs` for them. Each new
   * result replaces the check's earlier results, so it takes effect at once and does not count as a
   * flap.
   */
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

  /**
   * Loads the check runners on first use. All callers await the same promise, so they resume in
   * call order.
   */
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

  /** Starts and stops checks to match the current and pending states. */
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

  /**
   * Sets the timer for the next time-based state change. If the existing timer is due earlier, it
   * is kept, because firing early is harmless.
   */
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

/** Resolves when all promises have resolved, or after `waitMs`. */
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
