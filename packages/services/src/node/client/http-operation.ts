/** An HTTP request as an operation of the retry loop: how to send it, and when a retry is safe. */
import type { AttemptOutcome, Backend, TaggedMember } from "../../internal.ts";
import { errorOutcome, neverConnected } from "./connection-errors.ts";
import type { Operation } from "./retry-loop.ts";

const SAFE_METHODS = new Set(["GET", "HEAD", "OPTIONS"]);
const REDIRECT_STATUSES = new Set([301, 302, 303, 307, 308]);
const BODY_HEADERS = [
  "content-encoding",
  "content-language",
  "content-length",
  "content-location",
  "content-type",
];
const ORIGIN_HEADERS = ["authorization", "cookie", "host", "proxy-authorization"];

interface HttpRequest {
  readonly fetch: (url: string, init: RequestInit) => Promise<Response>;
  readonly scheme: string;
  /**
   * The path and query. It must start with a slash, so that it cannot alter the host part of the
   * URL.
   */
  readonly path: string;
  readonly init: RequestInit;
  readonly idempotent: boolean | undefined;
}

/** One call of `ServiceClient.fetch`, across all of its attempts. */
export class HttpOperation implements Operation<TaggedMember, Response> {
  readonly #request: HttpRequest;
  readonly #isIdempotent: boolean;
  #wasRedirected = false;

  constructor(request: HttpRequest) {
    this.#request = request;
    this.#isIdempotent = request.idempotent ?? SAFE_METHODS.has(methodOf(request.init));
  }

  send({ address }: Backend<TaggedMember>, signal: AbortSignal | undefined): Promise<Response> {
    const { fetch, scheme, path } = this.#request;
    const url = `${scheme}://${address}${path}`;
    const init = signal === undefined ? this.#request.init : { ...this.#request.init, signal };
    const followsRedirects = (init.redirect ?? "follow") === "follow";
    return followsRedirects && !this.#isIdempotent && !isStream(init.body)
      ? this.#sendDetectingRedirect(url, init)
      : fetch(url, init);
  }

  outcomeOf(settled: PromiseSettledResult<Response>): AttemptOutcome {
    if (settled.status === "fulfilled") return settled.value.status >= 500 ? "error" : "success";
    if (this.#wasRedirected) return "error";
    const outcome = errorOutcome(settled.reason);
    return outcome === "error" && !isValid(this.#request.init) ? "cancelled" : outcome;
  }

  isSafeToRetry(settled: PromiseSettledResult<Response>): boolean {
    if (isStream(this.#request.init.body)) return false;
    if (this.#isIdempotent) return true;
    return settled.status === "rejected" && !this.#wasRedirected && neverConnected(settled.reason);
  }

  /** Cancels the response body, because an unread body would keep its connection busy. */
  discard({ body }: Response): void {
    // Cancelling rejects only if the body has already failed, which frees the connection too.
    if (body && "cancel" in body) body.cancel().catch(() => {});
  }

  streamOf(response: Response): object | null {
    return response.body;
  }

  /**
   * Sends a non-idempotent request, and records whether the instance responded with a redirect.
   *
   * A redirect proves that the instance received the request. If `fetch` followed the redirect by
   * itself and the new target refused the connection, the request would appear never to have been
   * sent. A retry would then run it twice. This method therefore follows the first redirect
   * manually.
   */
  async #sendDetectingRedirect(url: string, init: RequestInit): Promise<Response> {
    const { fetch } = this.#request;
    const response = await fetch(url, { ...init, redirect: "manual" });
    const location = REDIRECT_STATUSES.has(response.status)
      ? response.headers.get("location")
      : null;
    if (location === null) return response;
    this.#wasRedirected = true;
    this.discard(response);
    // `fetch` decodes header values as Latin-1, but the `Location` header is encoded in UTF-8.
    const target = new URL(Buffer.from(location, "latin1").toString(), url);
    if (target.protocol !== "http:" && target.protocol !== "https:") {
      throw new TypeError(`cannot follow a redirect to a ${target.protocol} URL`);
    }
    const isSameOrigin = target.origin === new URL(url).origin;
    const final = await fetch(target.href, redirectInit(init, response.status, isSameOrigin));
    return Object.defineProperty(final, "redirected", { value: true });
  }
}

/**
 * Builds the options for the request that follows a redirect. Source: Fetch Standard,
 * "HTTP-redirect fetch".
 */
function redirectInit(init: RequestInit, status: number, isSameOrigin: boolean): RequestInit {
  const method = methodOf(init);
  const becomesGet = status === 303 ? method !== "HEAD" : status <= 302 && method === "POST";
  const headers = new Headers(init.headers);
  if (!isSameOrigin) for (const name of ORIGIN_HEADERS) headers.delete(name);
  if (!becomesGet) return { ...init, headers };
  for (const name of BODY_HEADERS) headers.delete(name);
  return { ...init, headers, method: "GET", body: null };
}

function methodOf({ method = "GET" }: RequestInit): string {
  return method.toUpperCase();
}

/**
 * Whether a request body is a stream or a generator. Such a body can be read only once, so a retry
 * would send it truncated or empty.
 */
function isStream(body: unknown): boolean {
  if (typeof body !== "object" || body === null) return false;
  return Symbol.asyncIterator in body || "next" in body || "pipe" in body;
}

/**
 * Whether `fetch` accepts these request options. This needs a separate test, because `fetch` throws
 * a `TypeError` both for a network failure and for an invalid method or header.
 */
function isValid(init: RequestInit): boolean {
  const body = isStream(init.body) ? new ReadableStream() : (init.body ?? null);
  try {
    void new Request("http://localhost/", { ...init, body });
    return true;
  } catch {
    return false;
  }
}
