/** Runs one check again and again, and gives its results to the rules. */
import type { CheckState } from "@x/serf/services";
import type { CheckSettings, Probe } from "../definitions/check-definition.ts";
import { CheckRules } from "./check-rules.ts";
import {
  failedResult,
  isStandbyOutput,
  type ProbeResult,
  type ProbeRun,
  runProbe,
} from "./probes.ts";

/** After a first failure, the next run comes after this share of the interval. */
const CONFIRM_RATIO = 0.25;
/** How long a run that was ended may take to go away. */
const KILL_WAIT_MS = 1_000;

/** What a check needs from its surroundings. */
export interface CheckPorts {
  /** `state` or `output` may have changed. */
  readonly onResult: () => void;
  readonly environment: () => ProbeRun["environment"];
}

/** A check from its first run until `close`. */
export class RunningCheck {
  readonly definition: CheckSettings & Probe;
  /** Resolves when the first run has ended. */
  readonly firstResult: Promise<void>;
  readonly #ports: CheckPorts;
  #rules: CheckRules;
  #last: ProbeResult = { state: undefined, output: "the first check has not ended yet" };
  /** When the last result first differed from the one before, in Unix milliseconds. */
  #lastSinceMs = Date.now();
  #sinceMs = this.#lastSinceMs;
  /** Ends the run that is under way, if there is one. */
  #run: AbortController | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(definition: CheckSettings & Probe, ports: CheckPorts) {
    this.definition = definition;
    this.#rules = new CheckRules(definition);
    this.#ports = ports;
    // Agents that start together must not check at the same moments ever after.
    this.firstResult = this.#runAndPlan(definition.intervalMs * Math.random());
  }

  get state(): CheckState {
    return this.#rules.state ?? this.definition.firstState;
  }

  get output(): string {
    return this.#last.output;
  }

  /** The time of the first result that led to this state, in Unix milliseconds. */
  get sinceMs(): number {
    return this.#sinceMs;
  }

  /** Runs now, unless a run is under way, and counts that result at once. */
  async startOver(): Promise<void> {
    if (this.#run !== undefined || this.#isClosed) return;
    clearTimeout(this.#timer);
    await this.#runAndPlan(this.definition.intervalMs, new CheckRules(this.definition));
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#run?.abort();
  }

  /** @param periodMs - from the start of this run to that of the next one. */
  async #runAndPlan(periodMs: number, rules = this.#rules): Promise<void> {
    const startMs = performance.now();
    const result = await this.#probe();
    if (this.#isClosed) return;
    const { state } = this;
    // A standby is critical on purpose, so its failure begins only when it stops saying that.
    const isOtherRole = isStandbyOutput(result.output) !== isStandbyOutput(this.#last.output);
    if (result.state !== this.#last.state || isOtherRole) this.#lastSinceMs = Date.now();
    this.#last = result;
    this.#rules = rules;
    if (result.state !== undefined) rules.observe(result.state);
    if (this.state !== state || isOtherRole) this.#sinceMs = this.#lastSinceMs;
    const nextMs = startMs + periodMs * (rules.hasFirstFailure ? CONFIRM_RATIO : 1);
    const next = (): void => void this.#runAndPlan(this.definition.intervalMs);
    this.#timer = setTimeout(next, Math.max(0, nextMs - performance.now()));
    this.#ports.onResult();
  }

  /** Gives a result in time even for a script that cannot be killed, such as on a hung disk. */
  async #probe(): Promise<ProbeResult> {
    const { timeoutMs } = this.definition;
    const late = failedResult(this.definition, `timed out after ${timeoutMs} ms`);
    if (this.#run !== undefined) return late;
    const run = new AbortController();
    this.#run = run;
    return new Promise((resolve) => {
      let timer = setTimeout(() => {
        run.abort();
        timer = setTimeout(resolve, KILL_WAIT_MS, late);
      }, timeoutMs);
      const environment = this.#ports.environment();
      void runProbe(this.definition, { signal: run.signal, environment }).then((result) => {
        clearTimeout(timer);
        this.#run = undefined;
        resolve(result ?? late);
        // Closes any connection that the run has left open.
        run.abort();
      });
    });
  }
}
