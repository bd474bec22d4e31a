/** Runs one check again and again, and gives its results to the rules. */
import type { CheckState } from "@x/serf/services";
import { CheckRules, STABLE_MS } from "./check-rules.ts";
import type { DeclaredCheck } from "./declared-service.ts";
import { type ProbeResult, probeText, runProbe } from "./probes.ts";

/** After a first failure, the next run comes after this share of the interval. */
const CONFIRM_RATIO = 0.25;
/** How long a run that was ended may take to go away. */
const KILL_WAIT_MS = 1_000;

/** A check from its first run until `close`. */
export class RunningCheck {
  /** Resolves when the first run has ended. */
  readonly firstRun: Promise<void>;
  readonly #check: DeclaredCheck;
  readonly #rules: CheckRules;
  readonly #onChange: () => void;
  #last: ProbeResult = { state: "critical", output: "the first check has not ended yet" };
  /** Ends the run that is under way, if there is one. */
  #run: AbortController | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  /** @param onChange - called when `state` has changed, or the service is now held. */
  constructor(check: DeclaredCheck, onChange: () => void) {
    this.#check = check;
    this.#rules = new CheckRules(check);
    this.#onChange = onChange;
    // Agents that start together must not check at the same moments ever after.
    this.firstRun = this.#runAndPlan(check.intervalMs * Math.random());
  }

  get state(): CheckState {
    return this.#rules.state;
  }

  /** The last output. */
  get output(): string {
    const { output } = this.#last;
    if (!this.#rules.isHeld) return output;
    return `changes too often, held until stable for ${STABLE_MS / 1_000}s; last result: ${output}`;
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#run?.abort();
  }

  /** @param periodMs - from the start of this run to that of the next one. */
  async #runAndPlan(periodMs: number): Promise<void> {
    const startMs = performance.now();
    const result = await this.#probe();
    if (this.#isClosed) return;
    const { state, isHeld } = this.#rules;
    this.#last = result;
    if (result.state !== undefined) this.#rules.observe(result.state, performance.now());
    const nextMs = startMs + periodMs * (this.#rules.hasFirstFailure ? CONFIRM_RATIO : 1);
    const next = (): void => void this.#runAndPlan(this.#check.intervalMs);
    this.#timer = setTimeout(next, Math.max(0, nextMs - performance.now()));
    if (this.#rules.state !== state || this.#rules.isHeld !== isHeld) this.#onChange();
  }

  /** Gives a result in time even for a script that cannot be killed, such as on a hung disk. */
  async #probe(): Promise<ProbeResult> {
    const { probe, timeoutMs } = this.#check;
    const late: ProbeResult = {
      state: "critical",
      output: `${probeText(probe)}: timed out after ${timeoutMs} ms`,
    };
    if (this.#run !== undefined) return late;
    const run = new AbortController();
    this.#run = run;
    return new Promise((resolve) => {
      let timer = setTimeout(() => {
        run.abort();
        timer = setTimeout(resolve, KILL_WAIT_MS, late);
      }, timeoutMs);
      void runProbe(probe, run.signal).then((result) => {
        clearTimeout(timer);
        this.#run = undefined;
        resolve(run.signal.aborted ? late : result);
        // What a script has left in the background would pile up with every run.
        run.abort();
      });
    });
  }
}
