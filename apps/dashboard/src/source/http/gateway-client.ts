/**
 * Sends requests to the gateway that served the page. The messages of errors are for the user.
 *
 * The addresses are relative, so that the page also works behind a proxy in any folder.
 */

/** The gateway refused a request or could not carry it out. `message` says what to do. */
export class GatewayFault extends Error {
  override readonly name = "GatewayFault";
  /** The HTTP status; 0 if there was no answer. */
  readonly status: number;
  /** The body of the answer. For key operations it names the members that failed. */
  readonly fields: unknown;

  constructor(status: number, message: string, fields?: unknown, cause?: unknown) {
    super(message, { cause });
    this.status = status;
    this.fields = fields;
  }
}

export interface RequestOptions {
  readonly body?: unknown;
  readonly signal?: AbortSignal;
  /** For streams: the id of the last record that was received. */
  readonly lastRecordId?: number;
  /** For streams: called if the gateway has no stored record to begin with. */
  readonly caughtUp?: () => void;
}

/** Statuses of a proxy whose server does not answer. */
const PROXY_STATUSES: ReadonlySet<number> = new Set([502, 503, 504]);
const REQUEST_MS = 30_000;
const CLOCKS_AGREE_MS = 2_000;

export class GatewayClient {
  /** The token. It is only stored for this tab. */
  key: string | undefined;
  /** How far the gateway's clock is ahead of this one; 0 if they differ by less than two seconds. */
  clockOffsetMs = 0;
  /** What serves this page, as the subject of a sentence. Users do not know it as "the gateway". */
  serverName = "The agent";
  readonly #base: URL;

  /** @param base - the address of the gateway, below which is `/v1/…`. */
  constructor(base: URL) {
    this.#base = base;
  }

  /** Returns the answer as JSON; `undefined` if it is empty. */
  async json(method: string, path: string, options: RequestOptions = {}): Promise<unknown> {
    const signal = options.signal ?? AbortSignal.timeout(REQUEST_MS);
    const response = await this.#request(method, path, "application/json", { ...options, signal });
    const text = await this.#arriving(response.text());
    return text === "" ? undefined : parsed(text);
  }

  /** Calls `told` for each record of a stream. Resolves when the stream ends. */
  async stream(
    method: string,
    path: string,
    options: RequestOptions,
    told: (record: unknown) => void,
  ): Promise<void> {
    const response = await this.#request(method, path, "application/x-ndjson", options);
    if (response.headers.has("last-event-id")) options.caughtUp?.();
    if (response.body === null) return;
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = "";
    for (;;) {
      const { done, value } = await this.#arriving(reader.read());
      if (done) return;
      const lines = (rest + value).split("\n");
      rest = lines.pop() ?? "";
      for (const line of lines) if (line.trim() !== "") told(parsed(line));
    }
  }

  async #request(
    method: string,
    path: string,
    accept: string,
    { body, lastRecordId, signal }: RequestOptions,
  ): Promise<Response> {
    const headers = new Headers({ accept });
    if (body !== undefined) headers.set("content-type", "application/json");
    if (this.key !== undefined) headers.set("authorization", `Bearer ${latin1(this.key)}`);
    if (lastRecordId !== undefined) headers.set("last-event-id", String(lastRecordId));
    const response = await this.#arriving(
      fetch(new URL(path, this.#base), {
        method,
        headers,
        ...(body !== undefined && { body: JSON.stringify(body) }),
        ...(signal !== undefined && { signal }),
      }),
    );
    this.#compareClocks(response.headers.get("date"));
    if (response.ok) return response;
    const fault = faultOf(response.status, await this.#arriving(response.text()));
    if (fault !== undefined) throw fault;
    const { status, statusText } = response;
    if (PROXY_STATUSES.has(status)) throw this.#noAnswer();
    throw new GatewayFault(
      status,
      `The server responded with ${`${status} ${statusText}`.trim()}.`,
    );
  }

  /** A connection may break at any part of an answer, and each browser has its own words for that. */
  #arriving<Part>(part: Promise<Part>): Promise<Part> {
    return part.catch((error: unknown) => {
      throw this.#noAnswer(error);
    });
  }

  #noAnswer(cause?: unknown): GatewayFault {
    const text = `${this.serverName} is not responding. Is it still running?`;
    return new GatewayFault(0, text, undefined, cause);
  }

  /** Records have the time of the gateway's clock, which may differ from the reader's. */
  #compareClocks(date: string | null): void {
    // The header has no fractions of a second.
    const offsetMs = Date.parse(date ?? "") + 500 - Date.now();
    if (Number.isNaN(offsetMs)) return;
    if (Math.abs(offsetMs) < CLOCKS_AGREE_MS) this.clockOffsetMs = 0;
    else if (Math.abs(offsetMs - this.clockOffsetMs) > CLOCKS_AGREE_MS)
      this.clockOffsetMs = offsetMs;
  }
}

/** @throws {GatewayFault} for anything but JSON, such as the login page of a proxy. */
function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    const message = "Unexpected response, possibly from a proxy. Reload this page.";
    throw new GatewayFault(502, message, undefined, error);
  }
}

/** @returns `undefined` if the answer does not come from the gateway. */
function faultOf(status: number, text: string): GatewayFault | undefined {
  try {
    const fields = JSON.parse(text) as { readonly detail?: unknown };
    if (typeof fields.detail === "string") {
      return new GatewayFault(status, fields.detail, fields);
    }
  } catch {
    // The answer is not JSON: it comes from a proxy between us and the gateway.
  }
  return undefined;
}

/** Headers consist of bytes, so a token with other characters is sent as UTF-8. */
function latin1(text: string): string {
  return String.fromCharCode(...new TextEncoder().encode(text));
}
