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
interface HttpResponse {
  readonly status: number;
  readonly reason: string;
  readonly location: string | undefined;
  /** The part of the body that was received, which may be incomplete. */
  readonly body: string;
}

/** The size limit for the headers: 256 KiB, plus room for the status line. */
const HEAD_BYTES = 257 * 1_024;
/** Once the body exceeds this size, the response is reported and the rest is discarded. */
const BODY_BYTES = 65_536;
/** The connection is closed once the body exceeds this size. */
const DRAIN_BYTES = 8 * 1_048_576;
/** How long to wait for the body before reporting the response. The status decides the result. */
const BODY_WAIT_MS = 100;
/**
 * Matches the status line, and captures the status code and the reason phrase. Source: RFC 9112 §4.
 */
const STATUS_LINE = /^\s*HTTP\/\d(?:\.\d)? +(\d{3})\b([^\n]*)\n/i;
const SWITCHING_PROTOCOLS = 101;
/** Responses with these statuses have no body. Source: RFC 9112 §6.3. */
const BODILESS_STATUSES = [SWITCHING_PROTOCOLS, 204, 304];
const LAST_CHUNK = "\n0\r\n\r\n";

/**
 * Reads a response, waiting only briefly for the body. The rest of the body is drained in the
 * background, because servers log errors if a client disconnects early. The caller must limit that
 * time by destroying the socket.
 *
 * @throws if there is no status, the connection breaks within the headers, or they are too long.
 */
export function readResponse(socket: Duplex, method: string): Promise<HttpResponse> {
  return new Promise(
    (resolve, reject) => void readToEnd(socket, method, resolve).then(resolve, reject),
  );
}

/**
 * Reads a whole response and closes the connection.
 *
 * @param onPartial - receives the response early if its body is long or slow.
 */
async function readToEnd(
  socket: Duplex,
  method: string,
  onPartial: (response: HttpResponse) => void,
): Promise<HttpResponse> {
  // Accumulate as Latin-1 and decode later, because a chunk may end inside a UTF-8 sequence.
  let text = "";
  let parts = finalResponse(text);
  let discardedBytes = 0;
  let tail = "";
  let failure: unknown;
  let timer: NodeJS.Timeout | undefined;
  try {
    for await (const chunk of socket as AsyncIterable<Buffer>) {
      tail = (tail + chunk.subarray(-LAST_CHUNK.length).toString("latin1")).slice(
        -LAST_CHUNK.length,
      );
      if ((parts.body?.length ?? 0) > BODY_BYTES) discardedBytes += chunk.length;
      else parts = finalResponse((text += chunk.toString("latin1")));
      const { status, head, body } = parts;
      if (text.length - (body?.length ?? 0) > HEAD_BYTES) {
        throw new RangeError("the response headers exceed 256 KiB");
      }
      if (status === undefined && head.trimStart().includes("\n")) break;
      if (status === undefined || body === undefined) continue;
      const bodyBytes = body.length + discardedBytes;
      if (bodyBytes > DRAIN_BYTES || bodyBytes >= Number(header(head, "content-length"))) break;
      if (tail === LAST_CHUNK && isChunked(head)) break;
      const report = (): void => onPartial(responseOf(status, parts));
      if (bodyBytes > BODY_BYTES && discardedBytes === 0) report();
      const hasBody = method !== "HEAD" && !BODILESS_STATUSES.includes(status);
      timer ??= setTimeout(hasBody ? report : () => socket.destroy(), BODY_WAIT_MS);
    }
  } catch (error) {
    if (error instanceof RangeError) throw error;
    failure = error;
  } finally {
    clearTimeout(timer);
  }
  const { status, body } = parts;
  if (body === undefined && failure !== undefined) throw failure;
  if (status === undefined) {
    throw new Error(
      text === "" ? "connection closed without a response" : "the response is not HTTP",
    );
  }
  return responseOf(status, parts);
}

function responseOf(status: number, { reason, head, body = "" }: ResponseParts): HttpResponse {
  const location = header(head, "location");
  return {
    status,
    reason: decoded(reason),
    location: location && decoded(location),
    body: decoded(isChunked(head) ? joinChunks(body) : body),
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

function isChunked(head: string): boolean {
  return /chunked/i.test(header(head, "transfer-encoding") ?? "");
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
