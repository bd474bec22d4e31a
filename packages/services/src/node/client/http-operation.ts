/** An HTTP request as an operation of the retry loop: how to send it, and when a retry is safe. */
import type { AttemptOutcome } from "../../balancer/load-balancer.ts";
import type { TaggedMember } from "../../instance/instance.ts";
import { concernsOtherServer, errorOutcome, neverConnected } from "./connection-errors.ts";
import { followsRedirects, methodOf, redirectInit, redirectLocation } from "./redirect.ts";
import { copyRequest } from "./request-copy.ts";
import type { Operation } from "./retry-loop.ts";
import type { Exchange } from "./running-attempt.ts";
import { isStream, type Upload, watchUpload } from "./upload.ts";

const SAFE_METHODS = new Set(["GET", "HEAD", "OPTIONS"]);
const TOO_MANY_REQUESTS = 429;

type Fetch = (url: string, init: RequestInit) => Promise<Response>;

/**
 * The `fetch` functions that have been seen to send a request to another origin than they were
 * given. An unexpected address in their errors is no evidence of a redirect.
 */
const rewritingFetches = /* @__PURE__ */ new WeakSet<Fetch>();

interface HttpRequest {
  /** The custom `fetch`, if there is one. */
  readonly fetch: Fetch | undefined;
  readonly scheme: string;
  /**
   * The path and query. It must start with a slash, so that it cannot alter the host part of the
   * URL.
   */
  readonly path: string;
  readonly init: RequestInit;
  readonly idempotent: boolean | undefined;
}

/** What all attempts of a call share. */
interface PreparedRequest {
  readonly fetch: Fetch;
  readonly init: RequestInit;
  readonly upload: Upload | undefined;
  readonly isIdempotent: boolean;
  readonly redirectsManually: boolean;
}

/** Prepares one call of `ServiceClient.fetch`. */
export function httpOperation(request: HttpRequest): Operation<TaggedMember, Response> {
  const { fetch = globalThis.fetch, scheme, path } = request;
  const init = copyRequest(request.init);
  const upload = watchUpload(init.body);
  if (upload !== undefined) init.body = upload.body;
  const isIdempotent = request.idempotent ?? SAFE_METHODS.has(methodOf(init));
  // Bun repeats a request that fails on a reused connection, unless it is a POST or PATCH. If it
  // then cannot connect, the request appears never to have been sent. Use a new connection instead.
  if (process.versions["bun"] && !isIdempotent && !["POST", "PATCH"].includes(methodOf(init)))
    init.keepalive = false;
  const isReplayable = !isStream(init.body);
  // A custom `fetch` may add credentials to whichever URL it is given, and `integrity` would be
  // checked against the redirect's own body. An idempotent request then leaves redirects to `fetch`.
  const isLeftToFetch = isIdempotent && (fetch !== globalThis.fetch || Boolean(init.integrity));
  const redirectsManually = followsRedirects(init) && isReplayable && !isLeftToFetch;
  const prepared = { fetch, init, upload, isIdempotent, redirectsManually };
  return {
    mayHedge: isIdempotent && isReplayable,
    exchangeWith: ({ address }) => new HttpExchange(`${scheme}://${address}${path}`, prepared),
  };
}

class HttpExchange implements Exchange<Response> {
  readonly needsSignal = false;
  readonly #url: string;
  readonly #request: PreparedRequest;
  /** The redirect that was followed manually, if any. */
  #redirect: "same-origin" | "cross-origin" | undefined;

  constructor(url: string, request: PreparedRequest) {
    this.#url = url;
    this.#request = request;
  }

  send(signal: AbortSignal | undefined): Promise<Response> {
    const { fetch, redirectsManually } = this.#request;
    const init = signal === undefined ? this.#request.init : { ...this.#request.init, signal };
    return redirectsManually ? this.#sendDetectingRedirect(init) : fetch(this.#url, init);
  }

  outcomeOf(settled: PromiseSettledResult<Response>, hasTimedOut: boolean): AttemptOutcome {
    if (settled.status === "fulfilled" && !hasTimedOut) return this.#responseOutcome(settled.value);
    const error: unknown = settled.status === "rejected" ? settled.reason : undefined;
    const { fetch, init, upload, redirectsManually } = this.#request;
    if (this.#redirect === "cross-origin") return "failed-elsewhere";
    if (hasTimedOut) return "timeout";
    if (upload?.caused(error)) return "cancelled";
    const mayHaveMoved = redirectsManually ? this.#redirect !== undefined : followsRedirects(init);
    if (mayHaveMoved && !rewritingFetches.has(fetch) && concernsOtherServer(error, this.#url))
      return "failed-elsewhere";
    if (this.#redirect !== undefined) return "error";
    const outcome = errorOutcome(error);
    return outcome === "error" && !isValid(init) ? "cancelled" : outcome;
  }

  mayRetry(settled: PromiseSettledResult<Response>): boolean {
    const { init, isIdempotent } = this.#request;
    if (isStream(init.body)) return false;
    if (settled.status === "fulfilled")
      return isIdempotent && settled.value.status !== TOO_MANY_REQUESTS;
    return isIdempotent || (this.#redirect === undefined && neverConnected(settled.reason));
  }

  /** Cancels the response body, because an unread body would keep its connection busy. */
  discard({ body }: Response): void {
    // Cancelling rejects only if the body has already failed, which frees the connection too.
    if (body && "cancel" in body) body.cancel().catch(() => {});
  }

  streamOf(response: Response): object | null {
    return response.body;
  }

  #responseOutcome(response: Response): AttemptOutcome {
    const { fetch, redirectsManually } = this.#request;
    if (!redirectsManually && !response.redirected && !this.#isOwnOrigin(response.url))
      rewritingFetches.add(fetch);
    const isFailure = response.status >= 500 || response.status === TOO_MANY_REQUESTS;
    if (!isFailure) return "success";
    return response.redirected && !this.#isOwnOrigin(response.url) ? "failed-elsewhere" : "error";
  }

  #isOwnOrigin(url: string): boolean {
    if (url === this.#url) return true;
    return (
      URL.canParse(url, this.#url) && new URL(url, this.#url).origin === new URL(this.#url).origin
    );
  }

  /**
   * Sends the request, and records whether the instance responded with a redirect.
   *
   * A redirect proves that the instance received the request. If `fetch` followed the redirect by
   * itself and the new target refused the connection, the request would appear never to have been
   * sent. The instance would be ejected, and a retry would run the request twice. This method
   * therefore follows the first redirect manually.
   */
  async #sendDetectingRedirect(init: RequestInit): Promise<Response> {
    const { fetch } = this.#request;
    const response = await fetch(this.#url, { ...init, redirect: "manual" });
    const location = redirectLocation(response);
    if (location === undefined) return response;
    this.discard(response);
    const target = new URL(location, this.#url);
    if (target.protocol !== "http:" && target.protocol !== "https:") {
      throw new TypeError(`cannot follow a redirect to a ${target.protocol} URL`);
    }
    const isSameOrigin = this.#isOwnOrigin(target.href);
    this.#redirect = isSameOrigin ? "same-origin" : "cross-origin";
    const final = await fetch(target.href, redirectInit(init, response.status, isSameOrigin));
    return Object.defineProperty(final, "redirected", { value: true });
  }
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
