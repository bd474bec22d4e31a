/** Starts an HTTP or HTTPS server with limits for its clients. */
import { joinHostPort } from "@x/agent/formats";
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { type AddressInfo, isIP, type Server as Listener, type Socket } from "node:net";
import type { Server as TlsServer } from "node:tls";
import type { ListenAddress } from "../../listen-address.ts";
import { Connections } from "./connections.ts";
import type { HttpResponse, HttpRequest } from "../request-response.ts";
import { HttpApp } from "./http-app.ts";
import type { AccessRules, HttpGate, HttpGateOptions } from "../admission-control.ts";
import type { HttpLimits } from "../http-limits.ts";
import { checkCertificateDates, type HttpSecrets, type TlsIdentity } from "../http-secrets.ts";
import { HttpProblem } from "../problem-details.ts";
import { LINGER_MS, rawProblem, sendResponse } from "./send-response.ts";
import { CertificateReloader } from "./certificate-reloader.ts";
import { SET_TOKEN_HINT, type Tokens } from "../token-auth.ts";

/** The options of a server for any API. */
export interface ServerOptions extends HttpGateOptions, HttpSecrets {
  readonly listen: ListenAddress;
}

/** The API that a server offers. */
export interface ServedApp {
  readonly gate: HttpGate;
  /** Never rejects: errors become answers. */
  answer(request: HttpRequest): Promise<HttpResponse>;
}

/** A running server. */
export interface HttpServer {
  /** Its address, such as `http://127.0.0.1:8373/`. */
  readonly url: string;
  close(): Promise<void>;
}

/** A running server whose names, read token and certificate can be replaced. */
export interface ReloadableHttpServer extends HttpServer {
  /**
   * Applies new settings. Connections stay open unless their read token is no longer valid.
   *
   * @throws {RangeError} as `checkHttpAccess` and `checkCertificateDates`, or if HTTPS would be
   *   turned on or off. Then nothing has changed.
   */
  reload(settings: HttpSecrets & Pick<AccessRules, "names">): void;
}

/** @throws {RangeError} if the tokens do not protect this address. */
export function checkHttpAccess(
  settings: Pick<ServerOptions, "listen" | "token" | "readToken" | "servicesToken">,
): void {
  const { listen, token, readToken = "", servicesToken = "" } = settings;
  if (servicesToken !== "" && token === "") {
    throw new RangeError(`the services token requires an RPC token. ${SET_TOKEN_HINT}`);
  }
  if (servicesToken !== "" && [token, readToken].includes(servicesToken)) {
    throw new RangeError("the services token must differ from the RPC token and the read token");
  }
  if (token === "" && readToken === "" && !listen.isLoopback) {
    throw new RangeError(
      `${listen.text} can be reached from other machines, and there is no token: anybody who finds it ` +
        `could control the cluster. ${SET_TOKEN_HINT}, or listen on 127.0.0.1`,
    );
  }
  if (token !== "" && token === readToken) {
    throw new RangeError(
      "http_read_token must differ from the RPC token, which grants full access",
    );
  }
}

/**
 * Starts the HTTP API, with the metrics and the dashboard.
 *
 * @throws {RangeError} as `checkHttpAccess`.
 * @throws the system's error if it cannot listen at the address.
 */
export async function startHttpServer(options: ServerOptions): Promise<ReloadableHttpServer> {
  return serveHttp(new HttpApp(options), options);
}

/** As `startHttpServer`, for any API. */
export async function serveHttp(
  app: ServedApp,
  options: Pick<ServerOptions, keyof Tokens | "listen" | "tls">,
): Promise<ReloadableHttpServer> {
  const { listen, token, servicesToken, tls, isRpcPrivate = false } = options;
  let { readToken = "" } = options;
  checkHttpAccess(options);
  const { gate } = app;
  const connections = new Connections(gate.limits);
  const server = createNodeServer(gate.limits);
  const tlsServer = tls && createTlsServer(server, tls, gate.limits);
  const listener: Listener = tlsServer ?? server;
  listener.on("connection", (socket) => connections.of(socket));
  await once(listener.listen(listen.port, listen.host), "listening");
  listener.on("error", (error) => gate.log.logError(error.message));
  const certificate =
    tls &&
    new CertificateReloader(tls, {
      intervalMs: gate.limits.renewalMs,
      onChange: ({ cert, key }) => tlsServer?.setSecureContext({ cert, key }),
      warn: (text) => gate.log.warn(text),
    });
  serve(server, app, connections, certificate);
  if (isRpcPrivate && token === "" && readToken === "") {
    gate.log.warn(
      `${listen.text} has no token: every local user can control the agent over HTTP, ` +
        `even though RPC is restricted. Keyring requests are rejected. ${SET_TOKEN_HINT}`,
    );
  }
  const { address, port } = listener.address() as AddressInfo;
  const shown = isIP(listen.host) === 0 && listen.isLoopback ? listen.host : address;
  return {
    url: `${tls === undefined ? "http" : "https"}://${joinHostPort(shown, port)}/`,
    reload({ names, readToken: nextToken = "", tls: nextTls }) {
      checkHttpAccess({ listen, token, servicesToken, readToken: nextToken });
      if ((nextTls === undefined) !== (tls === undefined)) {
        throw new RangeError("turning HTTPS on or off needs a restart");
      }
      if (nextTls !== undefined) {
        checkCertificateDates(nextTls);
        certificate?.replace(nextTls);
      }
      gate.changeRules({ names, token, servicesToken, readToken: nextToken, isRpcPrivate });
      for (const connection of nextToken === readToken ? [] : connections) {
        if (connection.role === "reader") connection.destroy();
      }
      readToken = nextToken;
    },
    close() {
      certificate?.close();
      const closed = closeListener(listener, connections);
      server.closeIdleConnections();
      return closed;
    },
  };
}

function createNodeServer(limits: HttpLimits): Server {
  const server = createServer({
    maxHeaderSize: limits.headerBytes,
    requestTimeout: limits.requestMs,
    headersTimeout: limits.requestMs,
    connectionsCheckingInterval: limits.requestMs / 10,
    keepAliveTimeout: limits.idleMs,
    requireHostHeader: false,
  });
  // Otherwise Node hangs up on a client that closes its side after the request, as `nc -N` does,
  // unless the answer is ready at once. It has no option for this.
  return Object.assign(server, { httpAllowHalfOpen: true });
}

/**
 * A server that passes its connections on to `server`. That of `node:https` cannot take a new
 * certificate in Bun, which runs the program as one file.
 */
function createTlsServer(
  server: Server,
  { cert, key }: TlsIdentity,
  limits: HttpLimits,
): TlsServer {
  // Loaded only if it is used, since it takes memory.
  const tlsServer = process.getBuiltinModule("node:tls").createServer({
    cert,
    key,
    ALPNProtocols: ["http/1.1", "http/1.0"],
    handshakeTimeout: limits.requestMs,
    noDelay: true,
  });
  tlsServer.on("secureConnection", (socket) => {
    socket.allowHalfOpen = true;
    server.emit("connection", socket);
  });
  tlsServer.on("tlsClientError", (_, socket) => socket.destroy());
  // An HTTP server checks its time limits only between these two.
  tlsServer.once("listening", () => server.emit("listening"));
  tlsServer.once("close", () => server.close());
  return tlsServer;
}

/** Further headers of a request are ignored. Thousands of short ones would take 100 kB. */
const HEADER_COUNT_LIMIT = 200;

function serve(
  server: Server,
  app: ServedApp,
  connections: Connections,
  certificate: CertificateReloader | undefined,
): void {
  const { limits, log } = app.gate;
  const onRequest = (request: IncomingMessage, response: ServerResponse): void => {
    const client = connections.of(request.socket);
    const isTaken = client?.enqueue(async () => {
      const { method = "GET", url: target = "/", headers } = request;
      const body = (): AsyncIterable<Uint8Array> => request.iterator({ destroyOnReturn: false });
      try {
        const certificateEndMs = certificate?.endMs;
        // A variable here would keep a long answer until the client has read it.
        await app
          .answer({ method, target, headers, body, client, certificateEndMs })
          .then((answer) => sendResponse(answer, response, client, limits));
      } catch (error) {
        if (!request.socket.destroyed) log.logError(error);
        client.destroy();
      }
    });
    if (isTaken !== true) abandon(request.socket);
  };
  server.maxHeadersCount = HEADER_COUNT_LIMIT;
  server.on("connection", (socket) => {
    const connection = connections.of(socket);
    socket.once("end", () => connection?.noteEnd());
  });
  server.on("request", onRequest);
  // Node would answer these itself, past all limits.
  server.on("checkExpectation", onRequest);
  server.on("clientError", (error: NodeJS.ErrnoException, socket: Socket) => {
    const connection = connections.of(socket);
    const problem = connectionProblem(error, limits);
    if (problem === undefined || connection?.isAnswering !== false || !socket.writable) {
      socket.destroy();
      return;
    }
    socket.end(rawProblem(problem));
    // A request that was too slow must not be completed and carried out after all.
    connection.destroyAfter(problem.status === 408 ? 0 : LINGER_MS);
  });
}

/**
 * Closes a connection in the middle of its input.
 *
 * Node parses the rest of what it has read even so, and 64 kB of requests become megabytes of
 * objects. It has no public way to stop that, but its parser ends if this callback returns -1.
 */
function abandon(socket: Socket): void {
  const { parser } = socket as { parser?: { onIncoming: () => number } | null };
  if (parser) parser.onIncoming = () => -1;
  socket.destroy();
}

/** Describes why a connection had no valid request. @returns `undefined` if the connection failed. */
function connectionProblem(
  { code = "" }: NodeJS.ErrnoException,
  limits: HttpLimits,
): HttpProblem | undefined {
  if (code === "HPE_HEADER_OVERFLOW") {
    return new HttpProblem(431, `The headers must be at most ${limits.headerBytes} bytes`);
  }
  if (code === "ERR_HTTP_REQUEST_TIMEOUT") {
    return new HttpProblem(
      408,
      `The request was not received within ${limits.requestMs / 1_000} s`,
    );
  }
  return code.startsWith("HPE_") ? new HttpProblem(400, "Malformed HTTP request") : undefined;
}

/** How long running answers may take after `close`, in milliseconds. */
const CLOSE_GRACE_MS = 500;

function closeListener(listener: Listener, connections: Connections): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => {
      for (const connection of connections) connection.destroy();
    }, CLOSE_GRACE_MS);
    listener.close(() => {
      clearTimeout(timer);
      resolve();
    });
  });
}
