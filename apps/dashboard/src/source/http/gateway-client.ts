/**
 * HTTP client for the gateway that served the page. The messages of its errors are suitable for
 * showing to the user. URLs are relative, so that the dashboard works under any path of a reverse
 * proxy.
 */
import { sleep } from "./sleep.ts";

/** A gateway request that was rejected or failed. `message` tells the user what to do. */
export class GatewayError extends Error {
  override readonly name = "GatewayError";
  /** The HTTP status, or 0 if there was no response. */
  readonly status: number;
  /** The response body. For key operations, it lists the members that failed. */
  readonly fields: unknown;

  constructor(status: number, message: string, fields?: unknown, cause?: unknown) {
    super(message, { cause });
    this.status = status;
    this.fields = fields;
  }
}

interface RequestOptions {
  readonly body?: unknown;
  readonly signal?: AbortSignal;
  /** Called if the change was applied, but could not be saved. */
  readonly onWarning?: (text: string) => void;
  /** Called when a successful response has arrived in full, or a stream has begun. */
  readonly onResponse?: () => void;
}

/** The options of a request for a single JSON response. */
export interface JsonOptions extends RequestOptions {
  /** The timeout for the whole response, including its body. Default 30 seconds. */
  readonly timeoutMs?: number;
}

/** Statuses that a proxy returns when its upstream is unavailable. */
const PROXY_STATUSES: ReadonlySet<number> = new Set([502, 503, 504]);
const REQUEST_MS = 30_000;
const SKEW_TOLERANCE_MS = 2_000;

export class GatewayClient {
  /** The bearer token sent with every request. It is stored only for this browser tab. */
  key: string | undefined;
  /** How far the gateway's clock is ahead of the browser's. Skew under two seconds counts as 0. */
  clockOffsetMs = 0;
  /**
   * The name that error messages use for the server, such as "The agent". It is never "gateway",
   * because users may not know that term.
   */
  serverName = "The agent";
  readonly #base: URL;

  /** @param base - the URL against which `v1/…` paths are resolved. */
  constructor(base: URL) {
    this.#base = base;
  }

  /** Sends a request and returns the parsed JSON response, or `undefined` for an empty body. */
  async json(method: string, path: string, options: JsonOptions = {}): Promise<unknown> {
    const { signal, timeoutMs = REQUEST_MS } = options;
    const request = new AbortController();
    // Aborting is not enough. In Firefox, a request that was in progress when the page entered the
    // back/forward cache may never settle, even if it is aborted.
    const expiry = sleep(timeoutMs, request.signal, ...(signal ? [signal] : [])).then(() => {
      throw this.#unreachableError();
    });
    try {
      const response = this.#readJson(method, path, { ...options, signal: request.signal });
      return await Promise.race([response, expiry]);
    } catch (error) {
      throw this.#withUnknownOutcome(method, error);
    } finally {
      request.abort();
    }
  }

  /** Calls `onRecord` for each record of a stream. Resolves when the stream ends. */
  async stream(
    method: string,
    path: string,
    options: RequestOptions,
    onRecord: (record: unknown) => void,
  ): Promise<void> {
    try {
      const response = await this.#request(method, path, "application/x-ndjson", options);
      options.onResponse?.();
      if (response.body !== null) await this.#readLines(response.body, onRecord);
    } catch (error) {
      throw this.#withUnknownOutcome(method, error);
    }
  }

  /** Explains that a change without a response may happen anyway, as when a paused agent resumes. */
  #withUnknownOutcome(method: string, error: unknown): unknown {
    if (method === "GET" || !(error instanceof GatewayError) || error.status !== 0) return error;
    const text = `${this.serverName} is not responding. Your request may still take effect.`;
    return new GatewayError(0, text, undefined, error);
  }

  async #readLines(
    body: NonNullable<Response["body"]>,
    onRecord: (record: unknown) => void,
  ): Promise<void> {
    const reader = body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = "";
    for (;;) {
      const { done, value } = await this.#wrapNetworkError(reader.read());
      if (done) return;
      const lines = (rest + value).split("\n");
      rest = lines.pop() ?? "";
      for (const line of lines) if (line.trim() !== "") onRecord(parsed(line));
    }
  }

  async #readJson(method: string, path: string, options: JsonOptions): Promise<unknown> {
    const response = await this.#request(method, path, "application/json", options);
    const warning = response.headers.get("x-serf-warning");
    if (warning !== null) options.onWarning?.(warning);
    const text = await this.#wrapNetworkError(response.text());
    options.onResponse?.();
    return text === "" ? undefined : parsed(text);
  }

  async #request(
    method: string,
    path: string,
    accept: string,
    { body, signal }: RequestOptions,
  ): Promise<Response> {
    const headers = new Headers({ accept });
    if (body !== undefined) headers.set("content-type", "application/json");
    if (this.key !== undefined) headers.set("authorization", `Bearer ${latin1(this.key)}`);
    const response = await this.#wrapNetworkError(
      fetch(new URL(path, this.#base), {
        method,
        headers,
        // Otherwise the browser's cache lock makes tabs that request the same URL take turns.
        cache: "no-store",
        ...(body !== undefined && { body: JSON.stringify(body) }),
        ...(signal !== undefined && { signal }),
      }),
    );
    this.#compareClocks(response.headers.get("date"));
    if (response.ok) return response;
    const gatewayError = parseError(response.status, await this.#wrapNetworkError(response.text()));
    if (gatewayError !== undefined) throw gatewayError;
    const { status, statusText } = response;
    if (PROXY_STATUSES.has(status)) throw this.#unreachableError();
    throw new GatewayError(
      status,
      `The server responded with ${`${status} ${statusText}`.trim()}.`,
    );
  }

  /**
   * Replaces a network error, whose wording differs between browsers, with a "not responding"
   * error. Reads of the body need this too, because the connection can fail mid-response.
   */
  #wrapNetworkError<Part>(part: Promise<Part>): Promise<Part> {
    return part.catch((error: unknown) => {
      throw this.#unreachableError(error);
    });
  }

  #unreachableError(cause?: unknown): GatewayError {
    const text = `${this.serverName} is not responding. Is it still running?`;
    return new GatewayError(0, text, undefined, cause);
  }

  /**
   * Estimates the skew between the gateway's clock and the browser's from the `Date` header.
   * Records are timestamped by the gateway, so their ages would be wrong without this correction.
   */
  #compareClocks(date: string | null): void {
    // The `Date` header is rounded down to whole seconds, so on average it is 500 ms too early.
    const offsetMs = Date.parse(date ?? "") + 500 - Date.now();
    if (Number.isNaN(offsetMs)) return;
    if (Math.abs(offsetMs) < SKEW_TOLERANCE_MS) this.clockOffsetMs = 0;
    else if (Math.abs(offsetMs - this.clockOffsetMs) > SKEW_TOLERANCE_MS)
      this.clockOffsetMs = offsetMs;
  }
}

/**
 * Parses a response body or a stream record as JSON.
 *
 * @throws {GatewayError} if the text is not JSON, for example because it is a proxy's login page.
 */
function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    const message = "Unexpected response, possibly from a proxy. Reload this page.";
    throw new GatewayError(502, message, undefined, error);
  }
}

/** Parses an error response. Returns `undefined` if it did not come from the gateway. */
function parseError(status: number, text: string): GatewayError | undefined {
  try {
    const fields = JSON.parse(text) as { readonly detail?: unknown };
    if (typeof fields.detail === "string") {
      return new GatewayError(status, fields.detail, fields);
    }
  } catch {
    // The gateway's errors are JSON, so this response must come from a proxy in front of it.
  }
  return undefined;
}

/**
 * Encodes a token as UTF-8 and returns a string with one character per byte, because `fetch`
 * accepts only Latin-1 characters in header values.
 */
function latin1(text: string): string {
  return String.fromCharCode(...new TextEncoder().encode(text));
}
