/**
 * A TCP listener that backs off after accept errors, like memberlist's `tcpListen`.
 *
 * When the system runs out of file descriptors or memory, accepting a pending connection fails
 * repeatedly, which would cause a busy loop. Node cannot pause a listener, so we close it and
 * reopen it on the same port, with exponential backoff from 5 ms to 1 s. Established connections
 * are not affected.
 *
 * Source: behaviour specification §15 (accept back-off).
 */
import { once } from "node:events";
import { createServer, type ListenOptions, type Server, type Socket } from "node:net";

interface TcpListenerOptions {
  readonly bindAddress: string;
  /** Port 0 lets the operating system pick a free port. */
  readonly bindPort: number;
  /** Disables dual-stack mode, so that binding `::` does not also bind IPv4. Default false. */
  readonly isIpv6Only?: boolean;
  /** The server factory, which tests replace to inject errors. Default: `net.createServer`. */
  readonly createServer?: typeof createServer;
}

interface TcpListenerHandler {
  handleConnection(socket: Socket): void;
  handleAcceptFailure(error: Error, retryMs: number): void;
}

const FIRST_RETRY_MS = 5;
const MAX_RETRY_MS = 1_000;
/** The length of the kernel's accept queue. The operating system may apply a lower cap. */
const BACKLOG = 1_024;

export class TcpListener {
  readonly #options: TcpListenerOptions;
  #server: Server;
  #handler: TcpListenerHandler | undefined;
  #port: number;
  #retryMs = FIRST_RETRY_MS;
  #retryTimer: NodeJS.Timeout | undefined;
  #isClosed = false;

  private constructor(options: TcpListenerOptions, server: Server, port: number) {
    this.#options = options;
    this.#server = server;
    this.#port = port;
    this.#watch(server);
  }

  /**
   * Starts listening on the address and port.
   *
   * @throws the system's error if the address cannot be bound.
   */
  static async bind(options: TcpListenerOptions): Promise<TcpListener> {
    const server = openServer(options);
    server.listen(listenOptions(options, options.bindPort));
    await once(server, "listening");
    const bound = server.address();
    if (bound === null || typeof bound === "string") {
      throw new TypeError(
        `bindAddress must be an IP address, got ${JSON.stringify(options.bindAddress)}`,
      );
    }
    return new TcpListener(options, server, bound.port);
  }

  get port(): number {
    return this.#port;
  }

  /** Sets the handler. Connections that arrive before this call are closed. */
  start(handler: TcpListenerHandler): void {
    this.#handler = handler;
  }

  /** Stops accepting. Idempotent. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#handler = undefined;
    clearTimeout(this.#retryTimer);
    this.#server.close();
  }

  #watch(server: Server): void {
    server.on("connection", (socket) => {
      this.#retryMs = FIRST_RETRY_MS;
      if (this.#handler === undefined) socket.destroy();
      else this.#handler.handleConnection(socket);
    });
    server.on("error", (error) => this.#backOff(error));
  }

  #backOff(error: Error): void {
    if (this.#isClosed || this.#retryTimer !== undefined) return;
    const retryMs = this.#retryMs;
    this.#retryMs = Math.min(retryMs * 2, MAX_RETRY_MS);
    this.#server.close();
    this.#retryTimer = setTimeout(() => {
      this.#retryTimer = undefined;
      this.#server = openServer(this.#options);
      this.#watch(this.#server);
      this.#server.listen(listenOptions(this.#options, this.#port));
    }, retryMs);
    this.#handler?.handleAcceptFailure(error, retryMs);
  }
}

function openServer(options: TcpListenerOptions): Server {
  // Allow half-open connections, because the peer may finish writing before we have responded.
  return (options.createServer ?? createServer)({ allowHalfOpen: true, noDelay: true });
}

function listenOptions(options: TcpListenerOptions, port: number): ListenOptions {
  const ipv6Only = options.isIpv6Only === true;
  return { host: options.bindAddress, port, backlog: BACKLOG, exclusive: true, ipv6Only };
}
