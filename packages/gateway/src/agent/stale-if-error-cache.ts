/** Keeps the last answer to each question, for the time when no agent can be reached. */
import { RpcError } from "@x/agent/rpc-client";

export class StaleIfErrorCache<Value> {
  readonly #limit: () => number;
  /** The oldest question comes first. */
  readonly #entries = new Map<string, Value>();

  /** @param limit - how many answers are kept. */
  constructor(limit: () => number) {
    this.#limit = limit;
  }

  /** @throws the error of `ask`, unless no agent can be reached and there is an earlier answer. */
  async fetchOrStale(key: string, load: () => Promise<Value>): Promise<Value> {
    let answer: Value;
    try {
      answer = await load();
    } catch (error) {
      const isAway = error instanceof RpcError && error.code !== "remote";
      const last = this.#entries.get(key);
      if (isAway && last !== undefined) return last;
      throw error;
    }
    this.#store(key, answer);
    return answer;
  }

  #store(key: string, answer: Value): void {
    this.#entries.delete(key);
    if (answer === undefined) return;
    this.#entries.set(key, answer);
    const [oldest] = this.#entries.keys();
    if (oldest !== undefined && this.#entries.size > this.#limit()) this.#entries.delete(oldest);
  }
}
