/**
 * Buffers a member's events or reports during startup. The member starts before the agent that
 * consumes them exists.
 */
export class StartupBuffer<Item> {
  readonly #items: Item[] = [];
  #consume: ((item: Item) => void) | undefined;

  push(item: Item): void {
    if (this.#consume === undefined) this.#items.push(item);
    else this.#consume(item);
  }

  /** Passes the buffered items to `consume`, and every later item as it arrives. */
  pipeTo(consume: (item: Item) => void): void {
    this.#consume = consume;
    for (const item of this.#items.splice(0)) consume(item);
  }
}
