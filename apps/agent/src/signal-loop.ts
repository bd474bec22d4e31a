/** Handles signals and other causes for an action of the agent, one after the other. */
import type { NodeEnd } from "@x/gateway/node";
import type { AgentWorld } from "./agent-world.ts";

/** The causes that the program must handle. */
export type LoopEvent =
  | { readonly kind: "signal"; readonly signal: NodeJS.Signals }
  | { readonly kind: NodeEnd };

/** How many causes may wait while another one is handled. Further ones are dropped. */
export const QUEUE_LIMIT = 64;

type Signals = readonly NodeJS.Signals[];

/** A queue of causes with one reader. */
export class SignalLoop {
  readonly #queue: LoopEvent[] = [];
  readonly #world: Pick<AgentWorld, "onSignal">;
  #stopListening: (() => void) | undefined;
  #wake: (() => void) | undefined;
  /** Who waits for one of these signals, which then is no cause. */
  #waiter: { readonly signals: Signals; readonly resolve: () => void } | undefined;

  constructor(world: Pick<AgentWorld, "onSignal">) {
    this.#world = world;
  }

  /** Until this call, a signal has its usual effect on the process. */
  listen(): void {
    this.#stopListening = this.#world.onSignal((signal) => {
      if (this.#waiter?.signals.includes(signal) === true) this.#waiter.resolve();
      else this.#push({ kind: "signal", signal });
    });
  }

  noteEnd(kind: NodeEnd): void {
    this.#push({ kind });
  }

  /** Waits for the next cause. */
  async next(): Promise<LoopEvent> {
    for (;;) {
      const cause = this.#queue.shift();
      if (cause !== undefined) return cause;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  /** Resolves at the next signal during a graceful leave, which means that it must end at once. */
  secondSignal(): Promise<void> {
    return this.#nextOf(["SIGINT", "SIGTERM", "SIGHUP"]);
  }

  /**
   * For a step of the start. A signal to reload waits in the queue.
   *
   * @returns the result of the work, or `undefined` as soon as a signal to stop comes.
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

  /** A signal that is still in the queue counts too. */
  #nextOf(signals: Signals): Promise<void> {
    if (this.#queue.some((cause) => cause.kind === "signal" && signals.includes(cause.signal))) {
      return Promise.resolve();
    }
    return new Promise((resolve) => {
      this.#waiter = { signals, resolve };
    });
  }

  #push(cause: LoopEvent): void {
    if (this.#queue.length < QUEUE_LIMIT) this.#queue.push(cause);
    this.#wake?.();
    this.#wake = undefined;
  }
}
