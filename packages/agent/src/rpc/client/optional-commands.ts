/** Feature detection for RPC commands that HashiCorp Serf lacks, or that are newer than the agent. */
import type { CommandName, RequestBody, ResponseBody } from "../commands/command.ts";
import { refusalOf, RpcError } from "./rpc-error.ts";
import type { Cancellable, RpcSession } from "./rpc-session.ts";

/**
 * Sends commands that not every agent supports, and remembers which of them the connected agent
 * does support.
 */
export class OptionalCommands {
  readonly #session: RpcSession;
  readonly #openConnection: ((options: Cancellable) => Promise<RpcSession>) | undefined;
  readonly #isSupported = new Map<CommandName, boolean>();
  /** Cancels each of the calls that are using a second connection. */
  readonly #trials = new Set<AbortController>();

  constructor(session: RpcSession, connectAgain?: (options: Cancellable) => Promise<RpcSession>) {
    this.#session = session;
    this.#openConnection = connectAgain;
  }

  /**
   * Sends a command that the agent may not support. An agent disconnects a client that sends an
   * unknown command. To protect the main connection, the first use of each command goes over a
   * temporary second connection.
   *
   * @returns `undefined` if the agent does not support the command.
   */
  async call<C extends CommandName>(
    command: C,
    request: RequestBody<C>,
    options: Cancellable,
  ): Promise<NonNullable<ResponseBody<C>> | undefined> {
    if (!this.#isSupported.has(command)) {
      const { error, body } = await this.#session.call("stats", null, options);
      if (error !== "") throw new RpcError("remote", error);
      // A Go runtime version identifies HashiCorp Serf, which has none of the optional commands. Do
      // not send the command to it, because it logs an error for every unknown command.
      if (body?.["runtime"]?.["version"]?.startsWith("go") === true)
        this.#isSupported.set(command, false);
    }
    const isSupported = this.#isSupported.get(command);
    if (isSupported === false) return undefined;
    const open = this.#openConnection;
    const { error, body } = await (isSupported === true || open === undefined
      ? this.#session.call(command, request, options)
      : this.#onSecondConnection(open, options, (session, cancellable) =>
          session.call(command, request, cancellable),
        ));
    this.#isSupported.set(command, refusalOf(error) !== "unsupported-command");
    if (this.#isSupported.get(command) === false) return undefined;
    if (error !== "" || body === undefined || body === null) throw new RpcError("remote", error);
    return body;
  }

  /** Fails the calls that are using a second connection, which closing the first does not. */
  abort(reason: RpcError): void {
    for (const trial of this.#trials) trial.abort(reason);
  }

  async #onSecondConnection<Result>(
    open: (options: Cancellable) => Promise<RpcSession>,
    { signal }: Cancellable,
    call: (session: RpcSession, options: Cancellable) => Promise<Result>,
  ): Promise<Result> {
    signal?.throwIfAborted();
    const trial = new AbortController();
    const abort = (): void => trial.abort(signal?.reason);
    signal?.addEventListener("abort", abort);
    this.#trials.add(trial);
    let session: RpcSession | undefined;
    try {
      session = await open({ signal: trial.signal });
      session.principal = this.#session;
      return await call(session, { signal: trial.signal });
    } finally {
      this.#trials.delete(trial);
      signal?.removeEventListener("abort", abort);
      await session?.close();
    }
  }
}
