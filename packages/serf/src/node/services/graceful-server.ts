/** The server of an announced service: where it listens, and how it ends. */
import { once } from "node:events";
import type { Server, Socket } from "node:net";
import { isLoopback, unmappedAddress } from "@x/swim/address/internal";
import type { Clock } from "@x/swim/node";

/** How often idle connections are closed while a server finishes its requests. */
const IDLE_CHECK_MS = 100;
/** A server that does not listen after this time was never told to, or has failed before we knew it. */
const SLOW_LISTEN_MS = 5_000;
/** A server at `localhost` may listen at both addresses and show only one, as Fastify does. */
const LOCALHOST = ["127.0.0.1", "::1", "localhost"];

/** Knows the connections of a server, since an HTTP server forgets those that become WebSockets. */
export class GracefulServer {
  readonly #server: Server & { closeIdleConnections?(): void; closeAllConnections?(): void };
  readonly #sockets = new Set<Socket>();

  constructor(server: Server) {
    this.#server = server;
    server.on("connection", (socket) => {
      this.#sockets.add(socket);
      socket.once("close", () => this.#sockets.delete(socket));
    });
  }

  /** @throws the error of a server that cannot listen. */
  async listening(clock: Clock): Promise<void> {
    if (this.#server.listening !== false) return;
    const warn = (): void =>
      process.emitWarning(
        "announceService is waiting for a server that is not listening: call server.listen(), or check why it failed",
        { code: "SERVER_NOT_LISTENING" },
      );
    const timer = clock.startTimer(warn, SLOW_LISTEN_MS);
    await once(this.#server, "listening").finally(() => timer.cancel());
  }

  /** @throws {TypeError} for a socket file. */
  get port(): number | undefined {
    const address = this.#server.address();
    if (typeof address !== "string") return address?.port;
    throw new TypeError(
      `the server listens on ${JSON.stringify(address)}, which is not a TCP port: listen on a port, or set the \`port\` option`,
    );
  }

  /** Another port than the server's is that of a proxy, which can reach loopback. */
  warnIfUnreachable(announced: { readonly host: string; readonly port: number | undefined }): void {
    const { host, port } = announced;
    const bound = this.#server.address();
    if (typeof bound === "string" || bound === null || bound.port !== port) return;
    const address = unmappedAddress(bound.address);
    if (!isLoopback(address) || host === address || LOCALHOST.includes(host)) return;
    process.emitWarning(
      `the server listens only on ${address}, so it is unreachable at the announced address ` +
        `${host}: pass the host "${host.includes(":") ? "::" : "0.0.0.0"}" to listen()`,
      { code: "SERVER_UNREACHABLE" },
    );
  }

  /** `close` of an HTTP server would wait for every kept connection that had a request when it was called. */
  async finish(clock: Clock, limitMs: number): Promise<void> {
    const server = this.#server;
    let isClosed = false;
    const closed = new Promise((resolve) => server.close(resolve)).then(() => (isClosed = true));
    const endMs = clock.nowMs() + limitMs;
    while (!isClosed && clock.nowMs() < endMs) {
      await Promise.race([closed, delay(clock, IDLE_CHECK_MS)]);
      server.closeIdleConnections?.();
    }
    server.closeAllConnections?.();
    for (const socket of this.#sockets) socket.destroy();
  }
}

/** Resolves after this time of the clock. */
export function delay(clock: Clock, delayMs: number): Promise<void> {
  return new Promise((resolve) => clock.startTimer(resolve, delayMs));
}
