/**
 * Turns signals and the node's own reasons to stop into a stop and a forced stop. Neither waits
 * behind other work, such as a reload.
 *
 * Source: agent specification §7.
 */
import type { NodeEnd } from "@x/gateway/node";

/** Why the agent stops. */
export type StopCause = "SIGINT" | "SIGTERM" | NodeEnd;

/** The signals of one run of the agent. */
export class ProgramSignals {
  /** Resolves with the first reason to stop. */
  readonly stopped: Promise<StopCause>;
  /** Resolves on SIGINT, SIGTERM or SIGHUP after an earlier SIGINT or SIGTERM. */
  readonly forced: Promise<void>;
  readonly #stopping = new AbortController();
  readonly #early = new Set<NodeJS.Signals>();
  #onOther = (signal: NodeJS.Signals): void => void this.#early.add(signal);
  #force = (): void => {};
  #hasStopSignal = false;

  constructor() {
    const { signal } = this.#stopping;
    this.stopped = new Promise((resolve) =>
      signal.addEventListener("abort", () => resolve(signal.reason as StopCause)),
    );
    this.forced = new Promise((resolve) => (this.#force = resolve));
  }

  /** Aborted at the first reason to stop. */
  get stopping(): AbortSignal {
    return this.#stopping.signal;
  }

  stop(cause: StopCause): void {
    this.#stopping.abort(cause);
  }

  handle(signal: NodeJS.Signals): void {
    if (this.#hasStopSignal && signal !== "SIGUSR1") return this.#force();
    if (signal !== "SIGINT" && signal !== "SIGTERM") return this.#onOther(signal);
    this.#hasStopSignal = true;
    this.stop(signal);
  }

  /** Passes SIGHUP and SIGUSR1 to `listener`, starting with those that arrived during startup. */
  onNonStopSignal(listener: (signal: NodeJS.Signals) => void): void {
    this.#onOther = listener;
    for (const signal of this.#early) listener(signal);
  }
}
