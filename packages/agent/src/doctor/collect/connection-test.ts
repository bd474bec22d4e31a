/** Tests whether a program accepts TCP connections at an address. */
import { connect } from "node:net";
import type { TcpOutcome } from "../facts/doctor-facts.ts";

/**
 * The timeout for connecting. Once connected, the test waits up to this long again for the peer to
 * close the connection.
 */
const DIAL_TIMEOUT_MS = 2_000;
/** The maximum number of concurrent connection tests. */
export const DIAL_PARALLELISM = 32;
/** Errors caused by a local resource shortage, which reveal nothing about the peer. */
const LOCAL_ERRORS: ReadonlySet<unknown> = new Set(["EMFILE", "ENFILE", "ENOBUFS", "ENOMEM"]);

/** An address to test. */
export interface ConnectionTestTarget {
  /** An IP address. */
  readonly address: string;
  readonly port: number;
}

/** The result of a TCP connection test. */
interface ConnectionTestResult {
  readonly tcp: TcpOutcome;
  /** The local address of the connection, if it was established. */
  readonly sourceAddress: string | undefined;
}

/**
 * Opens a TCP connection, closes it without sending data, and waits until the other side closes it
 * too. Never rejects.
 */
export function testConnection({
  address,
  port,
}: ConnectionTestTarget): Promise<ConnectionTestResult> {
  return new Promise((resolve) => {
    // A member may advertise port 0. No process can listen on that port, so do not try to connect.
    if (port === 0) return resolve({ tcp: "refused", sourceAddress: undefined });
    let isConnected = false;
    let sourceAddress: string | undefined;
    const socket = connect({ host: address, port, allowHalfOpen: true });
    const finish = (tcp: TcpOutcome): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve({ tcp, sourceAddress });
    };
    const timer = setTimeout(() => finish(isConnected ? "silent" : "unanswered"), DIAL_TIMEOUT_MS);
    socket.once("connect", () => {
      isConnected = true;
      sourceAddress = socket.localAddress;
      timer.refresh();
      socket.end();
    });
    socket.once("end", () => finish("answers"));
    socket.on("error", ({ code }: NodeJS.ErrnoException) => {
      if (isConnected) finish("answers");
      else if (code === "ECONNREFUSED") finish("refused");
      else finish(LOCAL_ERRORS.has(code) ? "untried" : "unanswered");
    });
    socket.resume();
  });
}

/** Tests the targets with bounded concurrency. */
export async function testConnections<Target extends ConnectionTestTarget>(
  targets: readonly Target[],
): Promise<readonly (Target & ConnectionTestResult)[]> {
  const outcomes: (Target & ConnectionTestResult)[] = [];
  const waiting = targets.values();
  const work = async (): Promise<void> => {
    for (const target of waiting) outcomes.push({ ...target, ...(await testConnection(target)) });
  };
  await Promise.all(Array.from({ length: DIAL_PARALLELISM }, work));
  return outcomes;
}
