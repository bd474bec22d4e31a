/** Classifies the errors of sockets, undici and Bun, however deeply a library has wrapped them. */
import type { AttemptOutcome } from "../../internal.ts";

const REFUSED = new Set<unknown>(["ECONNREFUSED", "ConnectionRefused"]);
const NOT_CONNECTED = new Set([...REFUSED, "ENOTFOUND", "EAI_AGAIN", "UND_ERR_CONNECT_TIMEOUT"]);
/**
 * Error codes that can occur on an established connection. After such an error, the instance may
 * already have received the request.
 */
const BROKEN = new Set<unknown>([
  "ECONNRESET",
  "ECONNABORTED",
  "EPIPE",
  "ETIMEDOUT",
  "EHOSTUNREACH",
  "ENETUNREACH",
  "UND_ERR_SOCKET",
  "UND_ERR_HEADERS_TIMEOUT",
  "ConnectionClosed",
]);
const INVALID_REQUEST = new Set<unknown>([
  "UND_ERR_INVALID_ARG",
  "UND_ERR_NOT_SUPPORTED",
  "UND_ERR_REQ_CONTENT_LENGTH_MISMATCH",
]);
/** How far to follow an error's chain of causes. The limit guards against cycles. */
const MAX_CAUSE_DEPTH = 5;

interface ErrorFields {
  readonly code?: unknown;
  readonly syscall?: unknown;
  readonly cause?: unknown;
  readonly errors?: unknown;
}

/** Classifies a thrown error for outlier ejection and retries. */
export function errorOutcome(error: unknown): AttemptOutcome {
  if (hasCause(error, ({ code }) => INVALID_REQUEST.has(code))) return "cancelled";
  if (hasCause(error, ({ code }) => REFUSED.has(code))) return "refused";
  const isBroken = neverConnected(error) || hasCause(error, ({ code }) => BROKEN.has(code));
  return isBroken ? "unreachable" : "error";
}

/** Whether the error proves that no connection was established. */
export function neverConnected(error: unknown): boolean {
  return hasCause(error, ({ code, syscall }) => syscall === "connect" || NOT_CONNECTED.has(code));
}

function hasCause(error: unknown, matches: (error: ErrorFields) => boolean, depth = 0): boolean {
  if (typeof error !== "object" || error === null || depth > MAX_CAUSE_DEPTH) return false;
  const { cause, errors }: ErrorFields = error;
  // If a host name has several addresses, a failed connection throws an AggregateError with one
  // inner error per address. The AggregateError counts as a match if every inner error matches.
  const causes: unknown[] = Array.isArray(errors) && errors.length > 0 ? errors : [cause];
  return matches(error) || causes.every((each) => hasCause(each, matches, depth + 1));
}
