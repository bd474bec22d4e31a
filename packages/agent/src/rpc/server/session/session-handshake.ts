/**
 * The start of a session: the handshake, then the authentication if the agent has a key.
 *
 * An unauthenticated client is limited in message size, in time and in the number of rejected
 * commands. Only its first rejected command is logged.
 *
 * Source: RPC specification §4 and §15.
 */
import { IPC_VERSION } from "../../commands/command.ts";
import { requestLimits, type FrameLimits } from "../../codec/frame-codec.ts";
import type { Access } from "../requests/services-token-access.ts";
import type { Authenticator } from "./authenticator.ts";

/** Limits for one value before the authentication. Handshake and key need about a hundred bytes. */
export const preAuthLimits: FrameLimits = { ...requestLimits, valueBytesLimit: 4 * 1024 };

/** After this many commands without authentication, the connection is closed. */
export const REFUSAL_LIMIT = 8;

/** Tracks a client's progress through the handshake and authentication. */
export class SessionHandshake {
  readonly #auth: Authenticator;
  readonly #deadlineMs: number;
  #isHandshakeDone = false;
  #access: Access | undefined;
  #refusedCount = 0;

  /** @param deadlineMs - the deadline for completing the handshake and authentication. */
  constructor(auth: Authenticator, deadlineMs: number) {
    this.#auth = auth;
    this.#deadlineMs = deadlineMs;
    this.#access = auth.isRequired ? undefined : "full";
  }

  get isHandshakeDone(): boolean {
    return this.#isHandshakeDone;
  }

  /** What the client's key allows; `undefined` until it has sent a correct one. */
  get access(): Access | undefined {
    return this.#access;
  }

  /** Whether the client may use commands. */
  get isOpen(): boolean {
    return this.#isHandshakeDone && this.#access !== undefined;
  }

  /** `Infinity` after all steps are complete. */
  get deadlineMs(): number {
    return this.isOpen ? Infinity : this.#deadlineMs;
  }

  /** @returns the error for the answer. An empty string means success. */
  handleHandshake(version: number): string {
    if (version !== IPC_VERSION) return "Unsupported IPC version";
    if (this.#isHandshakeDone) return "Handshake already performed";
    this.#isHandshakeDone = true;
    return "";
  }

  /**
   * @returns `undefined` if the key is correct, otherwise how many milliseconds to delay the
   * refusal.
   */
  authenticate(authKey: string, nowMs: number): number | undefined {
    const access = this.#auth.accessOf(authKey);
    if (access === undefined) return this.#auth.failureDelayMs(nowMs);
    this.#access = access;
    return undefined;
  }

  /** Counts a command that came before the authentication. */
  refuseCommand(): { readonly isFirst: boolean; readonly isLast: boolean } {
    this.#refusedCount += 1;
    return { isFirst: this.#refusedCount === 1, isLast: this.#refusedCount === REFUSAL_LIMIT };
  }
}
