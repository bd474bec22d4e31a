/** Writes an answer to its connection. */
import type { ServerResponse } from "node:http";
import type { Connection } from "./connections.ts";
import { type Answer, problemAnswer } from "../exchange.ts";
import type { HttpLimits } from "../http-limits.ts";
import { type HttpProblem, statusTitle } from "../problem.ts";
import { sendRecords } from "../record-stream.ts";

/** Members choose much of what is in an answer, and some answers have keys. */
const COMMON_HEADERS: Readonly<Record<string, string>> = {
  "cache-control": "no-store",
  "x-content-type-options": "nosniff",
  "cross-origin-resource-policy": "same-origin",
};

/**
 * How long a client may go on sending after it was refused, in milliseconds. Closing at once would
 * reset the connection, and the client might never read why.
 */
export const LINGER_MS = 500;

/** Resolves when the answer has left this process, or the client has gone. */
export async function sendAnswer(
  { status, headers, body = "" }: Answer,
  response: ServerResponse,
  connection: Connection,
  limits: Pick<HttpLimits, "idleMs" | "keepAliveMs">,
): Promise<void> {
  connection.isAnswering = true;
  if (typeof body === "string" || body instanceof Uint8Array) {
    const length = status === 204 ? {} : { "content-length": Buffer.byteLength(body) };
    response.writeHead(status, { ...COMMON_HEADERS, ...headers, ...length }).end(body);
  } else {
    response.writeHead(status, { ...COMMON_HEADERS, ...headers }).flushHeaders();
    await sendRecords(body, response, { gone: connection.gone, keepAliveMs: limits.keepAliveMs });
    response.end();
  }
  if (!response.writableFinished) await untilSent(response, connection, limits.idleMs);
  connection.isAnswering = false;
  const { req: request } = response;
  request.resume();
  if (!request.complete) request.once("end", connection.destroyAfter(LINGER_MS));
}

/** A client that does not read its answer is closed after `limitMs`. */
function untilSent(
  response: ServerResponse,
  connection: Connection,
  limitMs: number,
): Promise<void> {
  const { gone } = connection;
  if (gone.aborted) return Promise.resolve();
  const keepOpen = connection.destroyAfter(limitMs);
  return new Promise((resolve) => {
    const end = (): void => {
      keepOpen();
      gone.removeEventListener("abort", end);
      resolve();
    };
    response.once("finish", end);
    gone.addEventListener("abort", end);
  });
}

/** An error as raw bytes, for a connection without a valid request. */
export function rawProblem(problem: HttpProblem): string {
  const { status, headers, body } = problemAnswer(problem);
  const length = Buffer.byteLength(body);
  const all = { ...COMMON_HEADERS, ...headers, "content-length": length, connection: "close" };
  const lines = Object.entries(all).map(([name, value]) => `${name}: ${value}\r\n`);
  return `HTTP/1.1 ${status} ${statusTitle(status)}\r\n${lines.join("")}\r\n${body}`;
}
