/**
 * Binds two sockets, such as TCP and UDP, to the same port number.
 *
 * Source: behaviour specification §15 ("bind with port 0").
 */
import { errorCode } from "../../support/error-inspection.ts";

export interface SamePortOptions<First, Second> {
  /** Port 0 lets the operating system pick a free port. */
  readonly bindPort: number;
  readonly bindFirst: (port: number) => Promise<First>;
  readonly portOf: (first: First) => number;
  readonly release: (first: First) => void;
  readonly bindSecond: (port: number) => Promise<Second>;
  /** Cancels the call. The signal is checked before each socket is bound. */
  readonly signal?: AbortSignal;
}

/** The maximum number of ephemeral ports to try. */
const BIND_ATTEMPTS = 10;

/**
 * Binds the first socket, and then binds the second to the same port. With port 0, a conflict on
 * the second socket causes a retry on a new port, up to `BIND_ATTEMPTS` attempts. An explicit port
 * is tried only once.
 *
 * @throws the system error or `signal.reason`. Neither socket is left open on failure.
 */
export async function bindSamePort<First, Second>(
  options: SamePortOptions<First, Second>,
): Promise<readonly [First, Second]> {
  for (let attempt = 1; ; attempt += 1) {
    options.signal?.throwIfAborted();
    const first = await options.bindFirst(options.bindPort);
    try {
      options.signal?.throwIfAborted();
      return [first, await options.bindSecond(options.portOf(first))];
    } catch (error) {
      options.release(first);
      const mayRetry = options.bindPort === 0 && errorCode(error) === "EADDRINUSE";
      if (!mayRetry || attempt === BIND_ATTEMPTS) throw error;
    }
  }
}
