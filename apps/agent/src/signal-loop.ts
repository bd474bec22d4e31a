/** Queues signals and shutdown events, so that the agent's main loop handles one at a time. */
import type { NodeEnd } from "@x/gateway/node";
import type { AgentWorld } from "./agent-world.ts";

/** A signal, or a notification that the node has stopped or must stop. */
export type LoopEvent =
  | { readonly kind: "signal"; readonly signal: NodeJS.Signals }
  | { readonly kind: NodeEnd };

/** The maximum number of queued events. Further events are dropped. */
export const QUEUE_LIMIT = 64;

type Signals = readonly NodeJS.Signals[];

/** A single-consumer queue of signals and shutdown events. */
export class SignalLoop {
  readonly #queue: LoopEvent[] = [];
  readonly #world: Pick<AgentWorld, "onSignal">;
  #stopListening: (() => void) | undefined;
  #wake: (() => void) | undefined;
  /**
   * The caller that is waiting for one of `signals`, if any. A matching signal calls `resolve`
   * instead of being added to the queue.
   */
  #waiter: { readonly signals: Signals; readonly resolve: () => void } | undefined;

  constructor(world: Pick<AgentWorld, "onSignal">) {
    this.#world = world;
  }

  /**
   * Installs the handlers that feed signals into the queue. Until then, SIGINT and SIGTERM
   * terminate the process.
   */
  listen(): void {
    this.#stopListening = this.#world.onSignal((signal) => {
      if (this.#waiter?.signals.includes(signal) === true) this.#waiter.resolve();
      else this.#push({ kind: "signal", signal });
    });
  }

  noteEnd(kind: NodeEnd): void {
    this.#push({ kind });
  }

  /** Waits for the next event and removes it from the queue. */
  async next(): Promise<LoopEvent> {
    for (;;) {
      const event = this.#queue.shift();
      if (event !== undefined) return event;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  /** Resolves on the next SIGINT, SIGTERM or SIGHUP. Used to abort a graceful leave. */
  secondSignal(): Promise<void> {
    return this.#nextOf(["SIGINT", "SIGTERM", "SIGHUP"]);
  }

  /**
   * Waits for a startup step that SIGINT or SIGTERM can interrupt. SIGHUP is queued for later.
   *
   * @returns the result of `work`, or `undefined` if the wait was interrupted.
   */
  async untilSignal<Result>(work: Promise<Result>): Promise<Result | undefined> {
    const signalled = this.#nextOf(["SIGINT", "SIGTERM"]).then(() => undefined);
    try {
      return await Promise.race([work, signalled]);
    } finally {
      this.#waiter = undefined;
    }
  }

  close(): void {
    this.#stopListening?.();
  }

  /** Resolves when one of `signals` arrives, or immediately if such a signal is already queued. */
  #nextOf(signals: Signals): Promise<void> {
    if (this.#queue.some((event) => event.kind === "signal" && signals.includes(event.signal))) {
      return Promise.resolve();
    }
    return new Promise((resolve) => {
      this.#waiter = { signals, resolve };
    });
  }

  #push(event: LoopEvent): void {
    if (this.#queue.length < QUEUE_LIMIT) this.#queue.push(event);
    this.#wake?.();
    this.#wake = undefined;
  }
}
