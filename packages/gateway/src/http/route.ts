/**
 * One definition per request: it routes the request, validates it, and describes it in the OpenAPI
 * document.
 */
import type * as z from "zod";
import type { ClusterAgent } from "../agent/cluster-agent.ts";
import type { RecordSource } from "../records/record-feed.ts";
import type { HttpResponse } from "./request-response.ts";
import type { HeldSource } from "./stream-limiter.ts";
import type { RequiredPermission, Permissions } from "./token-auth.ts";

/** The validated input of a handler. */
export interface Call<Query, Body> {
  /** The agent, as far as this client may see it. */
  readonly agent: ClusterAgent;
  /** When the server's certificate expires, in milliseconds since 1970; `undefined` without HTTPS. */
  readonly certificateEndMs: number | undefined;
  /** The parts of the path that are in braces. */
  readonly params: Readonly<Record<string, string>>;
  readonly query: Query;
  readonly body: Body;
  /** What this client may do. */
  readonly rights: Permissions;
  /** The `Accept` header; empty if there is none. */
  readonly accept: string;
  /** The id of the last record that a returning reader has received. */
  readonly lastEventId: number | undefined;
  /** Call it after the last wait, before making an answer that grows with the cluster. */
  readonly takeTurn: () => Promise<void>;
  /**
   * Answers with a stream. The stream is opened only if the limit allows one more.
   *
   * @throws {HttpProblem} 503 if it does not.
   */
  readonly stream: (open: () => RecordSource | Promise<RecordSource>) => Promise<HttpResponse>;
  /** As `stream`, for a handler that reads the records itself, and releases them then. */
  readonly hold: <Source extends RecordSource>(
    open: () => Promise<Source>,
  ) => Promise<HeldSource<Source>>;
}

/** A response, as the OpenAPI document describes it. */
export interface Reply {
  readonly description: string;
  /** The media type. Default: `application/json` if there is a schema. */
  readonly type?: string;
  readonly schema?: z.ZodType;
}

interface Definition<Query extends z.ZodObject, Body extends z.ZodObject> {
  readonly method: "get" | "post" | "put" | "patch" | "delete";
  /** The path, with parameters in braces: `/v1/members/{name}`. */
  readonly path: string;
  readonly summary: string;
  readonly query?: Query;
  readonly body?: Body;
  /** The responses by status. Errors that all routes have are added. */
  readonly replies: Readonly<Record<number, Reply>>;
  /** The read token may call every route that needs only `read`. */
  readonly needs: RequiredPermission;
  readonly answer: (call: Call<z.infer<Query>, z.infer<Body>>) => Promise<HttpResponse>;
}

/** A definition without the types of its schemas, which `route` has checked. */
export type Route = Omit<Definition<z.ZodObject, z.ZodObject>, "answer"> & {
  readonly answer: (call: Call<unknown, unknown>) => Promise<HttpResponse>;
};

/** Creates a route, and checks that the types of its handler match its schemas. */
export function route<Query extends z.ZodObject, Body extends z.ZodObject>(
  definition: Definition<Query, Body>,
): Route {
  // The cast is safe: the server validates each request with these schemas before it calls the
  // handler.
  return definition as unknown as Route;
}
