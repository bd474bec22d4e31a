/**
 * A connection to an agent's RPC port. When it is lost, it is opened again.
 *
 * The pauses between attempts become longer, so that a missing agent costs little.
 */
import { setTimeout as delay } from "node:timers/promises";
import { connectRpc, type RpcClient, RpcError } from "@x/agent/rpc-client";

/**
 * The first pause after a lost connection, in milliseconds. Each following one is twice as long.
 */
export const FIRST_PAUSE_MS = 250;
/** The longest pause between two attempts, in milliseconds. */
export const LONGEST_PAUSE_MS = 4_000;
/** How long an agent may take to accept a connection, in milliseconds. */
export const CONNECT_MS = 5_000;

/** The address of the agent, and its token. */
export interface RemoteAddress {
  /** `host:port` of the RPC server. */
  readonly address: string;
  /** The agent's `rpc_auth`; empty if it has none. */
  readonly authKey: string;
}

/** Called when the connection is opened or lost. */
export interface LinkListener {
  /** A connection is open. If this rejects, it is closed and opened again. */
  onOpen(client: RpcClient): Promise<void>;
  /** Called once for every lost or refused connection, with the reason. */
  onLost(fault: string): void;
}

/** Keeps a connection open until `close`. */
export class RemoteLink {
  readonly #remote: RemoteAddress;
  readonly #listener: LinkListener;
  readonly #closing = new AbortController();
  readonly #ended: Promise<void>;
  #client: RpcClient | undefined;
  #fault = "not connected yet";
  #wasRefused = false;
  #dropReason: string | undefined;
  #firstTry: () => void = () => {};
  /** Resolves after the first attempt, whether it succeeded or not. */
  readonly tried: Promise<void>;

  constructor(remote: RemoteAddress, listener: LinkListener) {
    this.#remote = remote;
    this.#listener = listener;
    this.tried = new Promise((resolve) => {
      this.#firstTry = resolve;
    });
    this.#ended = this.#keep();
  }

  get client(): RpcClient | undefined {
    return this.#client;
  }

  /** Why there is no connection; empty while there is one. */
  get fault(): string {
    return this.#client === undefined ? this.#fault : "";
  }

  /** Whether an agent answered the last attempt, but refused it. */
  get wasRefused(): boolean {
    return this.#wasRefused;
  }

  /** Ends the present connection for this reason. Another one is opened after a pause. */
  drop(reason: string): void {
    this.#dropReason = reason;
    void this.#client?.close();
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.#client?.close();
    await this.#ended;
  }

  async #keep(): Promise<void> {
    const { signal } = this.#closing;
    let pauseMs = FIRST_PAUSE_MS;
    while (!signal.aborted) {
      try {
        await this.#hold(() => {
          pauseMs = FIRST_PAUSE_MS;
        });
        this.#fault = this.#dropReason ?? "the agent closed the connection";
      } catch (error) {
        this.#fault = (error as Error).message;
        this.#wasRefused = error instanceof RpcError && error.code === "remote";
      }
      this.#client = undefined;
      if (signal.aborted) break;
      this.#listener.onLost(this.#fault);
      this.#firstTry();
      // Ends early if the signal is aborted.
      await delay(pauseMs, undefined, { signal }).catch(() => {});
      pauseMs = Math.min(2 * pauseMs, LONGEST_PAUSE_MS);
    }
    this.#firstTry();
  }

  /** Handles one connection until it ends. */
  async #hold(onReady: () => void): Promise<void> {
    // Copy the two fields, because the options may have others that `connectRpc` does not accept.
    const { address, authKey } = this.#remote;
    const { signal } = this.#closing;
    const client = await connectRpc({ address, authKey, signal, timeoutMs: CONNECT_MS });
    try {
      this.#client = client;
      this.#wasRefused = false;
      this.#dropReason = undefined;
      await this.#listener.onOpen(client);
      onReady();
      this.#firstTry();
      await client.closed;
    } finally {
      await client.close();
    }
  }
}
