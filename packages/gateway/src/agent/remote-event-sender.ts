/**
 * Sends user events to an agent in another process, over a connection of their own.
 *
 * An agent without room for an event answers later. On the main connection that would hold up the
 * list of members, and look like an agent that hangs.
 */
import type { RpcClient } from "@x/agent/rpc-client";
import { type ClusterAgent, queueFullError } from "./cluster-agent.ts";

/** Further events are refused while earlier ones have waited this long, in milliseconds. */
export const EVENT_WAIT_MS = 500;

export class RemoteEventSender {
  readonly #dial: () => Promise<RpcClient>;
  #client: Promise<RpcClient> | undefined;
  /** When each unanswered event was given, the oldest first. */
  readonly #waiting = new Set<{ readonly sinceMs: number }>();

  /** @param dial - opens a connection, which its owner closes in the end. */
  constructor(dial: () => Promise<RpcClient>) {
    this.#dial = dial;
  }

  /** @param signal - ends the wait. It does not take the event back. */
  async send(
    [name, payload, { coalesce }]: Parameters<ClusterAgent["userEvent"]>,
    signal: AbortSignal | undefined,
  ): Promise<void> {
    signal?.throwIfAborted();
    const entry = { sinceMs: performance.now() };
    const [oldest = entry] = this.#waiting;
    if (entry.sinceMs - oldest.sinceMs > EVENT_WAIT_MS) throw queueFullError();
    this.#waiting.add(entry);
    try {
      const client = await (this.#client ??= this.#open());
      await client.userEvent(name, payload, { coalesce, signal });
    } finally {
      this.#waiting.delete(entry);
    }
  }

  #open(): Promise<RpcClient> {
    const opened = this.#dial();
    const forget = (): void => {
      this.#client = undefined;
    };
    opened.then((client) => client.closed).then(forget, forget);
    return opened;
  }
}
