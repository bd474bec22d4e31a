/**
 * A connection to an agent's RPC port. When it is lost, it is opened again.
 *
 * The pauses between attempts become longer, so that a missing agent costs little.
 */
import { setTimeout as delay } from "node:timers/promises";
import { onResolved } from "@x/swim/internal";
import type { RpcClient } from "../../rpc/client/rpc-client.ts";
import { RpcError } from "../../rpc/client/rpc-error.ts";

/**
 * The first pause after a lost connection, in milliseconds. Each following one is twice as long.
 */
export const INITIAL_BACKOFF_MS = 250;
/** The longest pause between two attempts, in milliseconds. */
export const MAX_BACKOFF_MS = 4_000;

/** How to reach an agent. */
export interface Dialer {
  readonly dial: (signal: AbortSignal) => Promise<RpcClient>;
  /** The first connection. It is its owner's, and is never closed here. */
  readonly borrowed?: RpcClient;
}

/** Called when the connection is opened or lost. */
export interface LinkListener {
  /** A connection is open. If this rejects, it is closed and opened again. */
  onOpen(client: RpcClient): Promise<void>;
  /** Called once for every lost or refused connection, with the reason. */
  onLost(fault: string): void;
}

/** Keeps a connection open until `close`. */
export class ReconnectingClient {
  readonly #dialer: Dialer;
  readonly #listener: LinkListener;
  readonly #closing = new AbortController();
  readonly #ended: Promise<void>;
  #client: RpcClient | undefined;
  #error: Error = new RpcError("dial-failed", "not connected yet");
  #drop: (error: Error) => void = () => {};
  #firstAttempt: () => void = () => {};
  /** Resolves after the first attempt, whether it succeeded or not. */
  readonly attempted: Promise<void>;

  constructor(dialer: Dialer, listener: LinkListener) {
    this.#dialer = dialer;
    this.#listener = listener;
    this.attempted = new Promise((resolve) => {
      this.#firstAttempt = resolve;
    });
    // The listener may need this object, so nothing happens before the constructor has returned.
    this.#ended = Promise.resolve().then(() => this.#reconnectLoop());
  }

  get client(): RpcClient | undefined {
    return this.#client;
  }

  /** What has ended the last connection or attempt. */
  get error(): Error {
    return this.#error;
  }

  /** Why there is no connection; empty while there is one. */
  get disconnectReason(): string {
    return this.#client === undefined ? this.#error.message : "";
  }

  /** Whether an agent answered the last attempt, but refused it. */
  get wasRefused(): boolean {
    return (
      this.#client === undefined && this.#error instanceof RpcError && this.#error.code === "remote"
    );
  }

  /** Ends the present connection for this reason. Another one is opened after a pause. */
  drop(reason: string): void {
    this.#drop(new RpcError("dial-failed", reason));
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.drop("the connection was closed");
    await this.#ended;
  }

  async #reconnectLoop(): Promise<void> {
    const { signal } = this.#closing;
    let pauseMs = INITIAL_BACKOFF_MS;
    for (let { borrowed } = this.#dialer; !signal.aborted; borrowed = undefined) {
      try {
        await this.#runConnection(borrowed ?? (await this.#dialer.dial(signal)), () => {
          pauseMs = INITIAL_BACKOFF_MS;
        });
      } catch (error) {
        this.#error = error as Error;
      }
      this.#client = undefined;
      if (signal.aborted) break;
      this.#listener.onLost(this.disconnectReason);
      this.#firstAttempt();
      // Ends early if the signal is aborted.
      await delay(pauseMs, undefined, { signal }).catch(() => {});
      pauseMs = Math.min(2 * pauseMs, MAX_BACKOFF_MS);
    }
    this.#firstAttempt();
  }

  /** Handles one connection. @throws what has ended it. */
  async #runConnection(client: RpcClient, onReady: () => void): Promise<void> {
    let unsubscribe = (): void => {};
    // A borrowed client outlives this link, so awaiting `client.closed` directly would leak the link.
    const closed = new Promise<void>((resolve) => {
      unsubscribe = onResolved(client.closed, resolve);
    });
    const use = async (): Promise<void> => {
      this.#closing.signal.throwIfAborted();
      await this.#listener.onOpen(client);
      onReady();
      this.#firstAttempt();
      await closed;
      throw new RpcError("dial-failed", "the agent closed the connection");
    };
    try {
      this.#client = client;
      await new Promise((_, reject) => {
        this.#drop = reject;
        use().catch(reject);
      });
    } finally {
      unsubscribe();
      if (client !== this.#dialer.borrowed) await client.close();
    }
  }
}
