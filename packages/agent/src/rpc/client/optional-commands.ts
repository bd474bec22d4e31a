/** Calls the commands that not every agent has. */
import type { CommandName, RequestBody, ResponseBody } from "../commands/command.ts";
import { refusalOf, RpcError } from "./rpc-error.ts";
import type { Cancellable, RpcSession } from "./rpc-session.ts";

/** Remembers which of them the agent of one connection has. */
export class OptionalCommands {
  readonly #session: RpcSession;
  readonly #openConnection: ((options: Cancellable) => Promise<RpcSession>) | undefined;
  readonly #isSupported = new Map<CommandName, boolean>();

  constructor(session: RpcSession, connectAgain?: (options: Cancellable) => Promise<RpcSession>) {
    this.#session = session;
    this.#openConnection = connectAgain;
  }

  /**
   * An agent closes the connection after an unknown command, so the first call takes a second connection.
   *
   * @returns `undefined` if the agent does not have the command.
   */
  async call<C extends CommandName>(
    command: C,
    request: RequestBody<C>,
    options: Cancellable,
  ): Promise<NonNullable<ResponseBody<C>> | undefined> {
    if (!this.#isSupported.has(command)) {
      const { error, body } = await this.#session.call("stats", null, options);
      if (error !== "") throw new RpcError("remote", error);
      // HashiCorp's agent would log an error each time.
      if (body?.["runtime"]?.["version"]?.startsWith("go") === true)
        this.#isSupported.set(command, false);
    }
    const isKnown = this.#isSupported.get(command);
    if (isKnown === false) return undefined;
    const trial = isKnown === true ? undefined : await this.#openConnection?.(options);
    try {
      const { error, body } = await (trial ?? this.#session).call(command, request, options);
      this.#isSupported.set(command, refusalOf(error) !== "unsupported-command");
      if (this.#isSupported.get(command) === false) return undefined;
      if (error !== "" || body === undefined || body === null) throw new RpcError("remote", error);
      return body;
    } finally {
      await trial?.close();
    }
  }
}
