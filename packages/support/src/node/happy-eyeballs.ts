/**
 * Connects to a host that has several addresses, with overlapping attempts (Happy Eyeballs).
 *
 * Node's `autoSelectFamily` abandons an attempt when it starts the next. Every address but the last
 * therefore gets only 500 ms, which is less than the kernel takes to retransmit a lost SYN.
 *
 * Source: RFC 8305 §4, §5.
 */
import { isIP, type Socket } from "node:net";

/** How long an attempt runs alone before the next one starts. */
const ATTEMPT_DELAY_MS = 250;

/**
 * Returns the addresses that `net.connect` would try for a host name or IP address.
 *
 * @throws the resolver's error, or the reason of `signal`. The lookup itself cannot be cancelled.
 */
export async function addressesToDial(host: string, signal: AbortSignal): Promise<string[]> {
  if (isIP(host) !== 0) return [host];
  signal.throwIfAborted();
  // Load `node:dns` lazily, because loading it takes a tenth of a CLI command's run time.
  const dns = process.getBuiltinModule("node:dns");
  const hints = process.platform === "win32" ? 0 : dns.ADDRCONFIG;
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal.reason);
    signal.addEventListener("abort", abort);
    dns.lookup(host, { all: true, hints }, (error, answers) => {
      signal.removeEventListener("abort", abort);
      if (error) reject(error);
      else resolve(answers.map(({ address }) => address));
    });
  });
}

/**
 * Returns the first socket that connects, and closes the others. The next attempt starts after a
 * delay, or as soon as an attempt fails.
 *
 * @param open - starts to connect to one address.
 * @param signal - closes all attempts. It has no effect on a socket that has been returned.
 * @returns a socket whose later errors are not thrown, even if the caller adds no listener.
 * @throws the reason of `signal`, or the system's error. Like `net.connect`, it wraps the errors of
 *   several addresses in an `AggregateError` that has the first address's `code`.
 */
export function connectFirst(
  addresses: readonly string[],
  open: (address: string) => Socket,
  signal: AbortSignal,
): Promise<Socket> {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const waiting = interleaveFamilies(addresses);
    const connecting = new Set<Socket>();
    const errors: NodeJS.ErrnoException[] = [];
    let startedCount = 0;
    let timer: NodeJS.Timeout | undefined;

    function closeAttempts(): void {
      clearTimeout(timer);
      signal.removeEventListener("abort", abort);
      for (const socket of connecting) socket.destroy();
      connecting.clear();
    }

    function fail(reason: unknown): void {
      closeAttempts();
      reject(reason);
    }

    function abort(): void {
      fail(signal.reason);
    }

    function startNext(): void {
      clearTimeout(timer);
      const address = waiting.shift();
      if (address === undefined) {
        if (connecting.size === 0) fail(combinedError(errors));
        return;
      }
      const index = startedCount++;
      let socket: Socket;
      try {
        socket = open(address);
      } catch (error) {
        return fail(error);
      }
      connecting.add(socket);
      socket.on("error", (error) => {
        if (!connecting.delete(socket)) return;
        errors[index] = error;
        startNext();
      });
      socket.once("connect", () => {
        connecting.delete(socket);
        closeAttempts();
        resolve(socket);
      });
      if (waiting.length > 0) timer = setTimeout(startNext, ATTEMPT_DELAY_MS);
    }

    signal.addEventListener("abort", abort);
    startNext();
  });
}

/** Removes duplicates, and alternates between IPv4 and IPv6, starting with the first address. */
function interleaveFamilies(addresses: readonly string[]): string[] {
  const unique = [...new Set(addresses)];
  const family = isIP(unique[0] ?? "");
  const preferred = unique.filter((address) => isIP(address) === family);
  const others = unique.filter((address) => isIP(address) !== family);
  return [...preferred.flatMap((address) => [address, ...others.splice(0, 1)]), ...others];
}

function combinedError(errors: readonly NodeJS.ErrnoException[]): Error {
  const [first] = errors;
  if (first !== undefined && errors.length === 1) return first;
  return Object.assign(new AggregateError(errors), { code: first?.code });
}
