/** A request and its answer as plain data, between the server and the application. */
import { jsonText } from "@x/agent/formats";
import { type HttpProblem, statusTitle } from "./problem-details.ts";
import type { RecordStream } from "./record-stream.ts";

/** The headers of a request, by their names in lower case. */
export type RequestHeaders = Readonly<Record<string, string | readonly string[] | undefined>>;

/** A request whose headers have arrived. */
export interface HttpRequest {
  readonly method: string;
  /** The path and the query, as they were sent. */
  readonly target: string;
  readonly headers: RequestHeaders;
  /** Reads the body. What is not read is discarded. */
  readonly body: () => AsyncIterable<Uint8Array>;
  readonly client: HttpClient;
  /** When the server's certificate expires, in milliseconds since 1970; absent without HTTPS. */
  readonly certificateEndMs?: number | undefined;
}

/** The other end of a connection. */
export interface HttpClient {
  /** Its IP address. */
  readonly address: string;
  /** Aborted when the connection is closed. */
  readonly gone: AbortSignal;
  /** Set when a request on this connection has passed the check of the token. */
  readonly role: Role | undefined;
  /** Sets `role`, if there is room for one more connection with it. @returns whether there is. */
  takeRole(role: Role): boolean;
  /**
   * Closes the connection if the client closes its own side during this request. Such a client may
   * still wait for an answer, but one that has gone looks the same, and must not keep a stream open.
   */
  watchForEnd(): void;
}

/**
 * `operator` may do everything, `reader` has the read token, `service` has the token for services,
 * and `neighbour` is any account of this machine, where the agent's RPC server is not open to all.
 */
export type Role = "operator" | "reader" | "service" | "neighbour";

/** Whether a role sees none of the agent's commands, and has only a share of the server. */
export function isLimited(role: Role | undefined): boolean {
  return role === "reader" || role === "service";
}

/** What the server sends. It adds the headers that all answers have. */
export interface HttpResponse {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array | RecordStream;
}

/** The value of a header; `undefined` if the request does not have it. */
export function headerValue(headers: RequestHeaders, name: string): string | undefined {
  const value = headers[name];
  return typeof value === "object" ? value.join(", ") : value;
}

export const jsonHeaders: Readonly<Record<string, string>> = { "content-type": "application/json" };

/** An answer in JSON, as the commands write it with `-format=json`. */
export function jsonResponse(value: unknown, status = 200): HttpResponse {
  return { status, headers: jsonHeaders, body: `${jsonText(value)}\n` };
}

/** A successful answer in plain text. */
export function textResponse(body: string, type = "text/plain; charset=utf-8"): HttpResponse {
  return { status: 200, headers: { "content-type": type }, body };
}

/** The answer that tells a client of the problem. */
export function problemResponse(problem: HttpProblem): HttpResponse & { readonly body: string } {
  const { status, message, fields, headers } = problem;
  const title = statusTitle(status);
  return {
    status,
    headers: { "content-type": "application/problem+json", ...headers },
    body: `${jsonText({ type: "about:blank", title, status, detail: message, ...fields })}\n`,
  };
}
