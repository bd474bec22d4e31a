/** Route definitions, which drive routing, validation and the OpenAPI document. */
import type * as z from "zod";
import type { ClusterAgent } from "../agent/cluster-agent.ts";
import type { RecordSource } from "../records/record-feed.ts";
import type { HttpResponse } from "./request-response.ts";
import type { HeldSource } from "./stream-limiter.ts";
import type { RequiredPermission, Permissions } from "./token-auth.ts";

/** The validated input of a handler. */
interface Call<Query, Body> {
  /** The agent, redacted according to the client's permissions. */
  readonly agent: ClusterAgent;
  /** The certificate's expiry time in Unix milliseconds; `undefined` without HTTPS. */
  readonly certificateExpiryMs: number | undefined;
  /** The path parameters. */
  readonly params: Readonly<Record<string, string>>;
  readonly query: Query;
  readonly body: Body;
  readonly permissions: Permissions;
  /** The `Accept` header; empty if there is none. */
  readonly accept: string;
  /** The ID of the last record that a reconnecting client received. */
  readonly lastEventId: number | undefined;
  /** Waits for a time slice. Call this immediately before building a large response. */
  readonly waitForTimeSlice: () => Promise<void>;
  /**
   * Opens a streaming response.
   *
   * @throws {HttpProblem} 503 if the stream limit has been reached.
   */
  readonly stream: (open: () => RecordSource | Promise<RecordSource>) => Promise<HttpResponse>;
  /**
   * Opens a record source that counts against the stream limit, for a handler that consumes the
   * records itself. The handler must release the source.
   */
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
  /**
   * The responses by status code, for the OpenAPI document. The errors that are common to all
   * routes are added automatically.
   */
  readonly replies: Readonly<Record<number, Reply>>;
  /**
   * The permission that a client needs. The read token may call every route that needs only `read`.
   */
  readonly needs: RequiredPermission;
  readonly handle: (call: Call<z.infer<Query>, z.infer<Body>>) => Promise<HttpResponse>;
}

/**
 * A route definition with its schema types erased. The `route` function has already checked them.
 */
export type Route = Omit<Definition<z.ZodObject, z.ZodObject>, "handle"> & {
  readonly handle: (call: Call<unknown, unknown>) => Promise<HttpResponse>;
};

/** Creates a route, and checks that the types of its handler match its schemas. */
export function route<Query extends z.ZodObject, Body extends z.ZodObject>(
  definition: Definition<Query, Body>,
): Route {
  // The cast is safe: the server validates each request with these schemas before it calls the
  // handler.
  return definition as unknown as Route;
}
