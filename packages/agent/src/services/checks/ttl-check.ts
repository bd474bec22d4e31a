/** A check that a program reports to. It is critical when no report has come within its time. */
import type { CheckState } from "@x/serf/services";
import { startLongTimer } from "@x/swim/node";
import { exactDuration } from "../../formats/duration.ts";
import type { CheckDefinition } from "../definitions/check-definition.ts";
import { cutOutput } from "./check-output.ts";

/** What a program has said. */
export interface TtlReport {
  readonly state: CheckState;
  readonly output: string;
  /** Unix milliseconds. */
  readonly timeMs: number;
}

type TtlDefinition = Extract<CheckDefinition, { readonly kind: "ttl" }>;

/** A check from its start until `close`. */
export class TtlCheck {
  readonly definition: TtlDefinition;
  readonly firstResult: Promise<void> = Promise.resolve();
  readonly #onResult: () => void;
  #state: CheckState;
  #output = "no report yet";
  #sinceMs = Date.now();
  #lastReport: TtlReport | undefined;
  #timer: { cancel(): void } | undefined;

  /** @param earlier - from before a restart or a change of the check. It counts while it is valid. */
  constructor(definition: TtlDefinition, earlier: TtlReport | undefined, onResult: () => void) {
    this.definition = definition;
    this.#onResult = onResult;
    this.#state = definition.firstState;
    // The clock may have been set back.
    const ageMs = Math.max(0, Date.now() - (earlier?.timeMs ?? -Infinity));
    if (earlier !== undefined && ageMs < definition.ttlMs) this.#take(earlier, ageMs);
    else if (this.#state !== "critical") this.#expireIn(definition.ttlMs);
  }

  get state(): CheckState {
    return this.#state;
  }

  get output(): string {
    return this.#output;
  }

  /** When it got this state, in Unix milliseconds. */
  get sinceMs(): number {
    return this.#sinceMs;
  }

  get lastReport(): TtlReport | undefined {
    return this.#lastReport;
  }

  /** A report counts at once. */
  report(state: CheckState, output: string): void {
    this.#take({ state, output: cutOutput(output), timeMs: Date.now() }, 0);
    this.#onResult();
  }

  close(): void {
    this.#timer?.cancel();
  }

  #take(report: TtlReport, ageMs: number): void {
    this.#lastReport = report;
    this.#show(report.state, report.output);
    this.#expireIn(this.definition.ttlMs - ageMs);
  }

  #expireIn(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = startLongTimer(() => {
      const last = this.#lastReport?.output
        ? `; the last one said: ${this.#lastReport.output}`
        : "";
      const output = `no report within ${exactDuration(this.definition.ttlMs)}${last}`;
      this.#show("critical", cutOutput(output));
      this.#onResult();
    }, delayMs);
  }

  #show(state: CheckState, output: string): void {
    if (state !== this.#state) this.#sinceMs = Date.now();
    this.#state = state;
    this.#output = output;
  }
}
