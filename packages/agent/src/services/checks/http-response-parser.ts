/**
 * A tolerant HTTP/1 response parser that extracts the status, the redirect target and the start of
 * the body.
 *
 * Even in lenient mode, Node's parser rejects responses that curl and browsers accept, such as
 * those with folded headers or a duplicate Content-Length. That would mark a healthy service as
 * critical.
 */
import type { Duplex } from "node:stream";

/** The parts of a response that a health check uses. */
export interface HttpResponse {
  readonly status: number;
  readonly reason: string;
  readonly location: string | undefined;
  /** The part of the body that was received, which may be incomplete. */
  readonly body: string;
}

/** The size limit for the headers: 256 KiB, plus room for the status line. */
const HEAD_BYTES = 257 * 1_024;
/** Reading stops once the body exceeds this size. */
const BODY_BYTES = 65_536;
/**
 * How long to wait for the body after the headers. The status alone decides the check's result, but
 * the body is read anyway, because servers log errors if a client disconnects early.
 */
const BODY_WAIT_MS = 100;
/**
 * Matches the status line, and captures the status code and the reason phrase. Source: RFC 9112 §4.
 */
const STATUS_LINE = /^\s*HTTP\/\d(?:\.\d)? +(\d{3})\b([^\n]*)\n/i;
const SWITCHING_PROTOCOLS = 101;

/**
 * Reads a response, waiting only briefly for the body, and then closes the connection.
 *
 * @throws if there is no status, the connection breaks within the headers, or they are too long.
 */
export async function readResponse(socket: Duplex): Promise<HttpResponse> {
  // Accumulate as Latin-1 and decode later, because a chunk may end inside a UTF-8 sequence.
  let text = "";
  let failure: unknown;
  let timer: NodeJS.Timeout | undefined;
  try {
    for await (const chunk of socket as AsyncIterable<Buffer>) {
      text += chunk.toString("latin1");
      const { status, head, body } = finalResponse(text);
      if (text.length - (body?.length ?? 0) > HEAD_BYTES) {
        throw new RangeError("the response headers exceed 256 KiB");
      }
      if (status === undefined && head.trimStart().includes("\n")) break;
      if (body === undefined) continue;
      if (body.length > BODY_BYTES || body.length >= Number(header(head, "content-length"))) break;
      timer ??= setTimeout(() => socket.destroy(), BODY_WAIT_MS);
    }
  } catch (error) {
    if (error instanceof RangeError) throw error;
    failure = error;
  } finally {
    clearTimeout(timer);
  }
  const { status, reason, head, body } = finalResponse(text);
  if (body === undefined && failure !== undefined) throw failure;
  if (status === undefined) {
    throw new Error(
      text === "" ? "connection closed without a response" : "the response is not HTTP",
    );
  }
  const isChunked = /chunked/i.test(header(head, "transfer-encoding") ?? "");
  const location = header(head, "location");
  return {
    status,
    reason: decoded(reason),
    location: location && decoded(location),
    body: decoded(isChunked ? joinChunks(body ?? "") : (body ?? "")),
  };
}

interface ResponseParts {
  readonly status: number | undefined;
  readonly reason: string;
  readonly head: string;
  /** The body received so far, or `undefined` if the headers are still incomplete. */
  readonly body: string | undefined;
}

/**
 * Splits the received text into status, headers and body. Interim responses, such as
 * `103 Early Hints`, are skipped.
 */
function finalResponse(text: string): ResponseParts {
  for (let rest = text; ;) {
    const [line = "", digits, reason = ""] = STATUS_LINE.exec(rest) ?? [];
    const status = digits === undefined ? undefined : Number(digits);
    const emptyLine = /\n\r?\n/g;
    emptyLine.lastIndex = Math.max(0, line.length - 1);
    if (status === undefined || !emptyLine.test(rest)) {
      return { status, reason, head: rest, body: undefined };
    }
    const [head, body] = [rest.slice(0, emptyLine.lastIndex), rest.slice(emptyLine.lastIndex)];
    if (status >= 200 || status === SWITCHING_PROTOCOLS) return { status, reason, head, body };
    rest = body;
  }
}

function header(head: string, name: string): string | undefined {
  return new RegExp(`\\n${name}:([^\\n]*)`, "i").exec(head)?.[1]?.trim();
}

/** Decodes chunked transfer encoding. Source: RFC 9112 §7.1. */
function joinChunks(body: string): string {
  const sizeLine = /\s{0,2}([\da-f]{1,8})[^\n]*\n/iy;
  let joined = "";
  for (let found = sizeLine.exec(body); found !== null; found = sizeLine.exec(body)) {
    const start = sizeLine.lastIndex;
    sizeLine.lastIndex += Number.parseInt(found[1] ?? "", 16);
    joined += body.slice(start, sizeLine.lastIndex);
  }
  return joined;
}

function decoded(bytes: string): string {
  return Buffer.from(bytes, "latin1").toString().trim();
}
