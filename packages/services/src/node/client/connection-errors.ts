/**
 * Classifies the errors of sockets, undici, Bun and Deno, however deeply a library has wrapped
 * them.
 */
import { isIPv4 } from "node:net";
import type { AttemptOutcome } from "../../balancer/load-balancer.ts";

const REFUSED = new Set<unknown>(["ECONNREFUSED", "ConnectionRefused"]);
const NOT_CONNECTED = new Set([...REFUSED, "ENOTFOUND", "EAI_AGAIN", "UND_ERR_CONNECT_TIMEOUT"]);
const RESET = new Set<unknown>([
  "ECONNRESET",
  "ECONNABORTED",
  "EPIPE",
  "UND_ERR_SOCKET",
  "ConnectionClosed",
]);
const INVALID_REQUEST = new Set<unknown>([
  "UND_ERR_INVALID_ARG",
  "UND_ERR_NOT_SUPPORTED",
  "UND_ERR_REQ_CONTENT_LENGTH_MISMATCH",
]);
/**
 * The errors of Deno's `fetch` have no code. The patterns are anchored, so that they do not match
 * an application's error that quotes such a message.
 */
const DENO_NOT_CONNECTED = /^error sending request for url \(\S+\): client error \(Connect\)/;
const DENO_REFUSED = /^error sending request .* tcp connect error: .*\brefused\b/;
const DENO_RESET =
  /^(error sending request .*: )?(connection closed before|connection reset by|broken pipe \()/i;
/** How far to follow an error's chain of causes. The limit guards against cycles. */
const MAX_CAUSE_DEPTH = 5;

interface ErrorFields {
  readonly code?: unknown;
  readonly message?: unknown;
  readonly syscall?: unknown;
  readonly address?: unknown;
  readonly hostname?: unknown;
  readonly port?: unknown;
  readonly cause?: unknown;
  readonly errors?: unknown;
}

/** Classifies a thrown error for outlier ejection and retries. */
export function errorOutcome(error: unknown): AttemptOutcome {
  if (hasCause(error, ({ code }) => INVALID_REQUEST.has(code))) return "cancelled";
  if (hasCause(error, (each) => REFUSED.has(each.code) || messageMatches(each, DENO_REFUSED)))
    return "refused";
  if (hasCause(error, (each) => RESET.has(each.code) || messageMatches(each, DENO_RESET)))
    return "reset";
  return hasCause(error, ({ code }) => code === "UND_ERR_HEADERS_TIMEOUT") ? "timeout" : "error";
}

/** Whether the error proves that no connection was established. */
export function neverConnected(error: unknown): boolean {
  return hasCause(
    error,
    (each) =>
      each.syscall === "connect" ||
      NOT_CONNECTED.has(each.code) ||
      messageMatches(each, DENO_NOT_CONNECTED),
  );
}

/** Whether the error reports a failure to resolve, or connect to, a server other than `url`'s. */
export function concernsOtherServer(error: unknown, url: string): boolean {
  if (!URL.canParse(url)) return false;
  const own = new URL(url);
  const ownPort = Number(own.port || (own.protocol === "https:" ? 443 : 80));
  return hasCause(error, ({ syscall, hostname, address, port }) => {
    if (syscall === "getaddrinfo") return typeof hostname === "string" && hostname !== own.hostname;
    if (syscall !== "connect" || typeof port !== "number" || address === undefined) return false;
    return port !== ownPort || (isIPv4(own.hostname) && address !== own.hostname);
  });
}

function messageMatches({ message }: ErrorFields, pattern: RegExp): boolean {
  return typeof message === "string" && pattern.test(message);
}

/** Whether the error or one of its causes matches. */
export function hasCause(
  error: unknown,
  matches: (error: ErrorFields) => boolean,
  depth = 0,
): boolean {
  if (typeof error !== "object" || error === null || depth > MAX_CAUSE_DEPTH) return false;
  const { cause, errors }: ErrorFields = error;
  // If a host name has several addresses, a failed connection throws an AggregateError with one
  // inner error per address. The AggregateError counts as a match if every inner error matches.
  const causes: unknown[] = Array.isArray(errors) && errors.length > 0 ? errors : [cause];
  return matches(error) || causes.every((each) => hasCause(each, matches, depth + 1));
}
