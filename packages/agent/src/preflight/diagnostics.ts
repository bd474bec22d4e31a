/**
 * Collects the errors and warnings of a configuration. Startup, `serf validate` and reloads run the
 * same checks, and differ only in the table of severities below.
 */
import { AgentError } from "../agent-error.ts";
import type { AgentConfig } from "../config/agent-config.ts";

/** What a configuration is being prepared for. */
export type Purpose = "start" | "validate" | "reload";

type Severity = "error" | "warning";
type Kind = "invalid" | "strict" | "seed" | "foreign" | "unadvertised" | "advice" | "warning";
type Field = keyof AgentConfig | undefined;

/** The severity of each kind of check. A check without a severity is not run. */
const SEVERITIES: Readonly<Record<Kind, Partial<Record<Purpose, Severity>>>> = {
  // A file or value that the agent cannot use.
  invalid: { start: "error", validate: "error", reload: "error" },
  // A dry run of a step that startup really performs, or a problem that startup tolerates.
  strict: { validate: "error", reload: "error" },
  // A malformed `retry_join` entry.
  seed: { validate: "error", reload: "warning" },
  // The configuration may be meant for another machine.
  foreign: { validate: "warning", reload: "warning" },
  // This machine has no address to advertise, which says nothing about any other machine.
  unadvertised: { reload: "warning" },
  // Something that a running agent logs when it happens.
  advice: { validate: "warning" },
  warning: { start: "warning", validate: "warning", reload: "warning" },
};

/** An error or warning, and the setting that caused it. */
export interface Diagnostic {
  readonly message: string;
  readonly field?: Field;
  /** The entry at fault, if the setting is an array. */
  readonly entry?: unknown;
}

/** A diagnostic with its severity. */
interface RecordedDiagnostic extends Diagnostic {
  readonly severity: Severity;
  /** The error that the check threw, if any. */
  readonly cause?: unknown;
}

/** The diagnostics of one `prepare` step, in the order of its checks. */
export class Diagnostics {
  readonly all: RecordedDiagnostic[] = [];
  readonly #purpose: Purpose;

  constructor(purpose: Purpose) {
    this.#purpose = purpose;
  }

  get errors(): readonly RecordedDiagnostic[] {
    return this.all.filter(({ severity }) => severity === "error");
  }

  get warnings(): readonly RecordedDiagnostic[] {
    return this.all.filter(({ severity }) => severity === "warning");
  }

  /**
   * Runs a check, and records whatever it throws. A check may read files and resolve host names,
   * but it must not write files, run scripts or open the agent's ports.
   *
   * @param field - the setting to cite, unless the error names another.
   * @returns the result of `run`, or `undefined` if the check failed or was not run.
   */
  async check<Value>(
    kind: Kind,
    field: Field,
    run: () => Value | Promise<Value>,
  ): Promise<Value | undefined> {
    const severity = SEVERITIES[kind][this.#purpose];
    if (severity === undefined) return undefined;
    try {
      return await run();
    } catch (cause) {
      const errors = (cause instanceof AggregateError ? cause.errors : [cause]) as Error[];
      for (const error of errors) this.all.push({ ...toDiagnostic(error, field), severity, cause });
      return undefined;
    }
  }

  /** Like `check`, for a check that returns its diagnostics. */
  async collect(
    kind: Kind,
    run: () => readonly Diagnostic[] | Promise<readonly Diagnostic[]>,
  ): Promise<void> {
    const severity = SEVERITIES[kind][this.#purpose];
    if (severity === undefined) return;
    for (const diagnostic of (await this.check(kind, undefined, run)) ?? [])
      this.all.push({ ...diagnostic, severity });
  }
}

function toDiagnostic(error: Error, field: Field): Diagnostic {
  const { message } = error;
  if ("entry" in error) return { message, field: "services", entry: error.entry };
  return { message, field: (error instanceof AgentError ? error.field : undefined) ?? field };
}
