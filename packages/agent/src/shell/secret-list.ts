/** The tokens that an agent masks in the output of its scripts. */

/** The maximum number of tokens that are remembered from reloads. */
export const RELOADED_SECRET_LIMIT = 32;

/**
 * Every token that an agent has read. A token stays listed after a reload has replaced it, because
 * other agents may still accept it.
 */
export class SecretList implements Iterable<string> {
  readonly #permanent = new Set<string>();
  /** In the order in which the tokens were last read. */
  readonly #reloaded = new Set<string>();

  /** Adds tokens that the agent or its RPC server starts with. They are never evicted. */
  addPermanent(tokens: Iterable<string | undefined>): void {
    for (const token of tokens) if (token) this.#permanent.add(token);
  }

  /** Adds the tokens that a reload has read, and evicts those that were read longest ago. */
  addReloaded(tokens: Iterable<string | undefined>): void {
    for (const token of tokens) {
      if (!token || this.#permanent.has(token)) continue;
      this.#reloaded.delete(token);
      this.#reloaded.add(token);
    }
    for (const token of [...this.#reloaded].slice(0, -RELOADED_SECRET_LIMIT))
      this.#reloaded.delete(token);
  }

  *[Symbol.iterator](): Iterator<string> {
    yield* this.#permanent;
    yield* this.#reloaded;
  }
}
