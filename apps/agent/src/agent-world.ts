/** Everything that the program uses of its process. */
export interface AgentWorld {
  writeOut(text: string): void;
  writeErr(text: string): void;
  /** The usage text for invalid arguments, without a newline at its end. */
  readonly usage: string;
  /** Calls the handler on INT, TERM, HUP and USR1. @returns a function that stops this. */
  onSignal(handler: (signal: NodeJS.Signals) => void): () => void;
  /**
   * Lets the process survive uncaught errors of side jobs, and reports them and lost output.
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
