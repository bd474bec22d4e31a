import type { WithPriority } from "@x/agent/formats/internal";

/** The process facilities that the agent program depends on. */
export interface AgentWorld {
  writeOut(text: string): void;
  writeErr(text: string): void;
  /** Adds journal priorities to text before it is written. @internal */
  readonly withPriority?: WithPriority;
  /** The usage text for invalid arguments, without a newline at its end. */
  readonly usage: string;
  /** Calls the handler on INT, TERM, HUP and USR1. @returns a function that stops this. */
  onSignal(handler: (signal: NodeJS.Signals) => void): () => void;
  /**
   * Keeps the process running after uncaught errors in background tasks, and reports those errors
   * and any lost output.
   *
   * @returns a function that stops this.
   */
  onFault?(report: (text: string) => void): () => void;
  /**
   * Reports the warnings of the runtime, which then does not print them itself.
   *
   * @returns a function that stops this.
   */
  onWarning?(report: (text: string) => void): () => void;
}
