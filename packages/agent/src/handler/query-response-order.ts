/**
 * Lets several scripts answer one query in the order of their handlers, though they run side by side.
 *
 * A query takes one answer of each member. The reference runs its scripts one after the other, so the
 * first handler that prints something gives it.
 *
 * Source: agent specification §6.
 */

/** When a script may answer. */
export interface ResponseTurn {
  /** Resolves when all scripts of earlier handlers have ended, or after `patienceMs`. */
  readonly comes: (patienceMs: number) => Promise<void>;
  /** To be called when the script has ended and has answered, or never will. */
  readonly end: () => void;
}

/** The turns of one query. */
export class ResponseOrder {
  #earlier: Promise<unknown> = Promise.resolve();

  next(): ResponseTurn {
    const earlier = this.#earlier;
    let end = (): void => {};
    const ended = new Promise<void>((resolve) => (end = resolve));
    this.#earlier = Promise.all([earlier, ended]);
    const comes = async (patienceMs: number): Promise<void> => {
      let timer: NodeJS.Timeout | undefined;
      const patience = new Promise((resolve) => (timer = setTimeout(resolve, patienceMs)));
      await Promise.race([earlier, patience]);
      clearTimeout(timer);
    };
    return { comes, end };
  }
}
