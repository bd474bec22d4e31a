/**
 * The start of a session: the handshake, followed by authentication if the agent has a token.
 *
 * An unauthenticated client may send only small messages, must authenticate before a deadline, and
 * is disconnected after a few rejected commands. Only its first rejected command is logged.
 *
 * Source: RPC specification §4 and §14.
 */
import { IPC_VERSION } from "../../commands/command.ts";
import { requestLimits, type FrameLimits } from "../../codec/frame-codec.ts";
import type { Access } from "../requests/services-token-access.ts";
import type { Authenticator } from "./authenticator.ts";

/**
 * The size limit for a header or body from an unauthenticated client. The `handshake` and `auth`
 * requests need only about a hundred bytes.
 */
export const preAuthLimits: FrameLimits = { ...requestLimits, valueBytesLimit: 4 * 1024 };

/** The connection is closed once the client has sent this many commands without authenticating. */
export const PRE_AUTH_COMMAND_LIMIT = 8;

/** Tracks a client's progress through the handshake and authentication. */
export class SessionHandshake {
  readonly #auth: Authenticator;
  readonly #deadlineMs: number;
  #isHandshakeDone = false;
  #access: Access | undefined;
  #rejectedCount = 0;

  /** @param deadlineMs - the deadline for completing the handshake and authentication. */
  constructor(auth: Authenticator, deadlineMs: number) {
    this.#auth = auth;
    this.#deadlineMs = deadlineMs;
    this.#access = auth.isRequired ? undefined : "full";
  }

  get isHandshakeDone(): boolean {
    return this.#isHandshakeDone;
  }

  /** The client's access level, or `undefined` if the client still has to authenticate. */
  get access(): Access | undefined {
    return this.#access;
  }

  /** Whether the client may use commands. */
  get isOpen(): boolean {
    return this.#isHandshakeDone && this.#access !== undefined;
  }

  /** The deadline for the handshake and authentication, or `Infinity` once both are complete. */
  get deadlineMs(): number {
    return this.isOpen ? Infinity : this.#deadlineMs;
  }

  /**
   * Handles the `handshake` command. Returns the error to respond with, or an empty string on
   * success.
   */
  handleHandshake(version: number): string {
    if (version !== IPC_VERSION) return "Unsupported IPC version";
    if (this.#isHandshakeDone) return "Handshake already performed";
    this.#isHandshakeDone = true;
    return "";
  }

  /**
   * Handles the `auth` command.
   *
   * @returns `undefined` if the token is correct, and otherwise the number of milliseconds by which
   *   to delay the error response.
   */
  authenticate(authKey: string, nowMs: number): number | undefined {
    const access = this.#auth.accessOf(authKey);
    if (access === undefined) return this.#auth.failureDelayMs(nowMs);
    this.#access = access;
    return undefined;
  }

  /**
   * Counts a command that was rejected because the client has not authenticated. `isLast` means
   * that the count has reached `PRE_AUTH_COMMAND_LIMIT`, so the connection must be closed.
   */
  refuseCommand(): { readonly isFirst: boolean; readonly isLast: boolean } {
    this.#rejectedCount += 1;
    return {
      isFirst: this.#rejectedCount === 1,
      isLast: this.#rejectedCount === PRE_AUTH_COMMAND_LIMIT,
    };
  }
}
