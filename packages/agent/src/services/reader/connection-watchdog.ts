/**
 * Notices when an agent stops answering on a connection that stays open, as a paused process or a
 * lost network does. Only calls that an agent answers at once may go through it.
 */
import { setMaxListeners } from "node:events";
import type { RpcClient } from "../../rpc/client/rpc-client.ts";
import { RpcError } from "../../rpc/client/rpc-error.ts";

/** After this time without an answer the agent counts as silent, in milliseconds. */
export const SILENT_MS = 2_000;
/** After this time without an answer the connection is given up, in milliseconds. */
export const DISCONNECT_TIMEOUT_MS = 10_000;
/** The time to read what has arrived, in milliseconds. */
const READ_GRACE_MS = 20;

export interface SilenceListener {
  onSilent(error: RpcError): void;
  /** The owner should close the connection. */
  onGiveUp(error: RpcError): void;
}

export class ConnectionWatchdog {
  readonly #client: RpcClient;
  readonly #listener: SilenceListener;
  #silence = sharedController();
  #pendingCount = 0;
  /** The time of the last answer, or of the first call after it. */
  #waitingSinceMs = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(client: RpcClient, listener: SilenceListener) {
    this.#client = client;
    this.#listener = listener;
  }

  /** Aborted, with an `RpcError`, while the agent is silent. */
  get silence(): AbortSignal {
    return this.#silence.signal;
  }

  /** How long calls have been waiting without any answer, in milliseconds. */
  get waitedMs(): number {
    return this.#pendingCount === 0 ? 0 : performance.now() - this.#waitingSinceMs;
  }

  /** @throws {RpcError} `timed-out` as soon as the agent is silent; else the error of the call. */
  call<Value>(call: (client: RpcClient) => Promise<Value>): Promise<Value> {
    const { silence } = this;
    return new Promise((resolve, reject) => {
      silence.throwIfAborted();
      const answer = call(this.#client);
      const giveUp = (): void => reject(silence.reason);
      silence.addEventListener("abort", giveUp);
      this.#pendingCount += 1;
      if (this.#pendingCount === 1) this.#resetTimer();
      // The call itself goes on, because its late answer shows that the agent is back.
      const end = (): void => {
        silence.removeEventListener("abort", giveUp);
        this.#noteEnd();
      };
      answer.finally(end).then(resolve, reject);
    });
  }

  #noteEnd(): void {
    this.#pendingCount -= 1;
    if (this.#pendingCount > 0) this.#resetTimer();
    else clearTimeout(this.#timer);
    if (this.silence.aborted) this.#silence = sharedController();
  }

  #resetTimer(): void {
    this.#waitingSinceMs = performance.now();
    this.#unlessAnswered(SILENT_MS, () => {
      const error = silenceError(SILENT_MS);
      this.#silence.abort(error);
      this.#listener.onSilent(error);
      this.#unlessAnswered(DISCONNECT_TIMEOUT_MS - SILENT_MS, () =>
        this.#listener.onGiveUp(silenceError(DISCONNECT_TIMEOUT_MS)),
      );
    });
  }

  /** If this process was the one that stood still, the answer is waiting: it is read first. */
  #unlessAnswered(withinMs: number, action: () => void): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#timer = setTimeout(action, READ_GRACE_MS);
    }, withinMs);
  }
}

function silenceError(waitedMs: number): RpcError {
  return new RpcError("timed-out", `the agent has not responded for ${waitedMs / 1_000} s`);
}

/** A controller to whose signal any number of calls may listen. */
function sharedController(): AbortController {
  const controller = new AbortController();
  setMaxListeners(0, controller.signal);
  return controller;
}
