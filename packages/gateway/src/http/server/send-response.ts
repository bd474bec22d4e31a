/** Writes HTTP responses with backpressure and timeouts. */
import type { ServerResponse } from "node:http";
import { unshareBytes } from "@x/support";
import type { Connection } from "./connections.ts";
import { type HttpResponse, problemResponse } from "../request-response.ts";
import type { HttpLimits } from "../http-limits.ts";
import { type HttpProblem, statusTitle } from "../problem-details.ts";
import { sendRecords } from "../record-stream.ts";
import type { RetainedBody } from "./response-memory-budget.ts";

/**
 * The security headers of every response. They are needed because responses contain untrusted
 * member data, and sometimes encryption keys.
 */
const COMMON_HEADERS: Readonly<Record<string, string>> = {
  "cache-control": "no-store",
  "x-content-type-options": "nosniff",
  "cross-origin-resource-policy": "same-origin",
};

/**
 * Lingering close: how long a rejected client may keep sending. Closing immediately would reset the
 * connection before the client could read the error.
 */
export const LINGER_MS = 500;

/**
 * Large bodies are written in chunks of this size. The socket copies whatever is written to it, so
 * a single write would cost a full copy of the body per client.
 */
const CHUNK_LENGTH = 16_384;

/**
 * Writes a response, and resolves when it has been flushed or the client has disconnected.
 *
 * If an identical large body is already being sent to another client, that copy is shared and
 * `body` can be garbage-collected. This function must therefore not be `async`: an async function
 * would keep `body` in memory until the response had been sent.
 */
export function sendResponse(
  { status, headers, body = "" }: HttpResponse,
  response: ServerResponse,
  connection: Connection,
  limits: Pick<HttpLimits, "idleMs" | "keepAliveMs">,
): Promise<void> {
  connection.response = response;
  const end = (): Promise<void> => finish(response, connection, limits.idleMs);
  if (typeof body !== "string" && !(body instanceof Uint8Array)) {
    response.writeHead(status, { ...COMMON_HEADERS, ...headers }).flushHeaders();
    const { disconnected } = connection;
    return sendRecords(body, response, { disconnected, keepAliveMs: limits.keepAliveMs }).then(end);
  }
  const length = status === 204 ? {} : { "content-length": Buffer.byteLength(body) };
  response.writeHead(status, { ...COMMON_HEADERS, ...headers, ...length });
  if (body.length > CHUNK_LENGTH) {
    const bytes = typeof body === "string" ? unshareBytes(Buffer.from(body)) : body;
    return sendChunks(connection.retainBody(bytes), response, connection, limits.idleMs).then(end);
  }
  response.end(body);
  return end();
}

/**
 * Writes a large body in chunks, with backpressure. Disconnects the client if it has not read the
 * whole body within `limitMs`.
 */
async function sendChunks(
  { body, noteRead, release }: RetainedBody,
  response: ServerResponse,
  connection: Connection,
  limitMs: number,
): Promise<void> {
  const cancelTimeout = connection.destroyAfter(limitMs);
  try {
    for (
      let start = 0;
      start < body.length && !connection.disconnected.aborted;
      start += CHUNK_LENGTH
    ) {
      const piece = body.subarray(start, start + CHUNK_LENGTH);
      if (!response.write(piece)) await until("drain", response, connection.disconnected);
      noteRead();
    }
  } finally {
    cancelTimeout();
    release();
  }
}

/**
 * Ends the response, and disconnects the client if the response is not flushed within `limitMs`.
 */
async function finish(
  response: ServerResponse,
  connection: Connection,
  limitMs: number,
): Promise<void> {
  if (!response.writableEnded) response.end();
  if (!response.writableFinished) {
    const cancelTimeout = connection.destroyAfter(limitMs);
    await until("finish", response, connection.disconnected);
    cancelTimeout();
  }
  connection.response = undefined;
  const { req: request } = response;
  request.resume();
  if (request.complete) return;
  request.once("end", connection.destroyAfter(LINGER_MS));
  request.once("end", () => connection.noteRequestEnd());
}

/** Waits for the event, or for the client to disconnect. */
function until(
  event: "drain" | "finish",
  response: ServerResponse,
  disconnected: AbortSignal,
): Promise<void> {
  if (disconnected.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const end = (): void => {
      disconnected.removeEventListener("abort", end);
      resolve();
    };
    response.once(event, end);
    disconnected.addEventListener("abort", end);
  });
}

/**
 * Formats a complete HTTP error response to write directly to the socket, for a connection that has
 * not sent a valid request.
 */
export function rawProblem(problem: HttpProblem): string {
  const { status, headers, body } = problemResponse(problem);
  const length = Buffer.byteLength(body);
  const all = { ...COMMON_HEADERS, ...headers, "content-length": length, connection: "close" };
  const lines = Object.entries(all).map(([name, value]) => `${name}: ${value}\r\n`);
  return `HTTP/1.1 ${status} ${statusTitle(status)}\r\n${lines.join("")}\r\n${body}`;
}
