/** The route and request context types of the Consul API. */
import type { CatalogueChange } from "@x/services";
import type { ClusterAgent, ServiceList } from "../agent/cluster-agent.ts";
import { type HttpResponse, jsonHeaders, type Role } from "../http/request-response.ts";
import type { ServerLog } from "../http/server-log.ts";
import type { RequiredPermission } from "../http/token-auth.ts";
import type { BlockingQuery } from "./blocking-queries.ts";
import type { LocalState } from "./local-state.ts";

/** A request that has passed admission control. */
export interface ConsulCall {
  /** The agent, redacted according to the client's permissions. */
  readonly agent: ClusterAgent;
  /**
   * The access level of the client's token. `undefined` if the client has no valid token, which is
   * possible only on routes that need no permission.
   */
  readonly role: Role | undefined;
  readonly localState: LocalState;
  readonly datacenter: string;
  /** The value of the `{name}` path parameter. */
  readonly name: string;
  readonly query: URLSearchParams;
  /** The value of the `Accept` header. */
  readonly accept: string;
  readonly log: ServerLog;
  /** Reads the body as a JSON object. */
  readonly body: () => Promise<object>;
  /** Returns the current service list, and subscribes blocking queries to its changes. */
  readonly catalogue: () => Promise<ServiceList>;
  /**
   * Yields to the event loop if request handling has used up its current time slice. Call this
   * while building a large response, so that other work is not starved.
   */
  readonly waitForTimeSlice: () => Promise<void>;
  /** Runs a blocking query according to the request's `?index` and `?wait`. */
  readonly block: (query: BlockingQuery<CatalogueChange>) => Promise<HttpResponse>;
}

export interface ConsulRoute {
  readonly method: "get" | "put";
  /**
   * The permission that a client needs, or `nothing` if the route works without a token. Use
   * `nothing` only for endpoints that Consul also serves without a token. Clients such as Spring
   * Cloud's health page send no token to those endpoints.
   */
  readonly needs: RequiredPermission;
  /** The path, with at most one parameter, as in `/v1/health/service/{name}`. */
  readonly path: string;
  /** Whether the route supports `?filter`. Other routes reject the parameter. */
  readonly takesFilter?: true;
  readonly handle: (call: ConsulCall) => Promise<HttpResponse>;
}

/** Creates a 200 JSON response without an `X-Consul-Index` header. */
export function unindexedResponse(value: unknown): HttpResponse {
  return { status: 200, headers: jsonHeaders, body: JSON.stringify(value) };
}
