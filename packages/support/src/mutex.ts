/** Runs asynchronous tasks one at a time, in call order. */
export class Mutex {
  #last: Promise<unknown> = Promise.resolve();

  /** Runs `task` when all earlier tasks have ended. Only this caller receives its error. */
  run<Result>(task: () => Promise<Result>): Promise<Result> {
    const result = this.#last.then(task);
    // The queue must retain neither the result nor the error.
    this.#last = result.then(
      () => undefined,
      () => undefined,
    );
    return result;
  }
}
