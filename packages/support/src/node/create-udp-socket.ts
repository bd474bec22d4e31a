/**
 * Creates UDP sockets on which one unreachable peer does not affect datagrams to other peers.
 *
 * On Bun for Linux, an ICMP error for one datagram makes the socket's next send fail, whatever its
 * target is. The failed send clears the error and transmits nothing, so it is safe to retry.
 * Bun may instead emit the error as an `error` event, which Node never does.
 *
 * Source: ip(7), `IP_RECVERR`. Observed on Bun 1.4.5 and 1.5.0.
 */
import { createSocket, type Socket, type SocketOptions } from "node:dgram";

/** How often a failed send is retried before its error is reported. */
const RETRY_LIMIT = 3;
/** The receive errors to which Linux translates ICMP and ICMPv6 messages. */
const ICMP_ERROR =
  /^recvmsg E(CONNREFUSED|HOSTUNREACH|NETUNREACH|HOSTDOWN|NONET|NOPROTOOPT|OPNOTSUPP|PROTO|MSGSIZE|ACCES)\b/;

type SendCallback = (error: Error | null, byteCount?: number) => void;

interface FailedSend {
  readonly args: readonly unknown[];
  readonly callback: SendCallback | undefined;
}

/** Like `dgram.createSocket`. Use it for every socket that sends. */
export function createUdpSocket(options: SocketOptions): Socket {
  const socket = createSocket(options);
  if (process.versions["bun"] !== undefined) {
    retryFailedSends(socket);
    ignoreIcmpErrors(socket);
  }
  return socket;
}

/** Replaces the socket's `emit`, so that no `error` listener takes an ICMP error for a failure. */
function ignoreIcmpErrors(socket: Socket): void {
  const emit = socket.emit.bind(socket) as (name: string, ...args: unknown[]) => boolean;
  socket.emit = (name: string, ...args: unknown[]): boolean =>
    (name === "error" && ICMP_ERROR.test((args[0] as Error).message)) || emit(name, ...args);
}

/** Replaces the socket's `send`, so that libraries that are given the socket also retry. */
function retryFailedSends(socket: Socket): void {
  const send = socket.send.bind(socket) as (...args: unknown[]) => void;
  // Retries run one at a time. Otherwise, those to the dead peer would make the others fail again.
  // Bun calls back on the next tick, so the queue holds only the sends of one event loop turn.
  const queue: FailedSend[] = [];
  let firstAttemptCount = 0;

  function retryFirst(retryCount: number): void {
    const [first] = queue;
    if (first === undefined) return;
    const onSent: SendCallback = (error, byteCount) => {
      if (error && retryCount < RETRY_LIMIT) return retryFirst(retryCount + 1);
      queue.shift();
      retryFirst(1);
      first.callback?.(error, byteCount);
    };
    try {
      send(...first.args, onSent);
    } catch (error) {
      // The socket has been closed since the first attempt.
      for (const { callback } of queue.splice(0)) callback?.(error as Error);
    }
  }

  // Finish this turn's retries first, so that a datagram sent just before `close` is not lost.
  const close = socket.close.bind(socket);
  socket.close = (callback): Socket => {
    if (firstAttemptCount + queue.length === 0) return close(callback);
    setImmediate(close, callback);
    return socket;
  };

  socket.send = (...args: unknown[]): void => {
    const callback = typeof args.at(-1) === "function" ? (args.pop() as SendCallback) : undefined;
    send(...args, (error: Error | null, byteCount?: number) => {
      firstAttemptCount -= 1;
      if (!error) callback?.(error, byteCount);
      else if (queue.push({ args, callback }) === 1) retryFirst(1);
    });
    firstAttemptCount += 1;
  };
}
