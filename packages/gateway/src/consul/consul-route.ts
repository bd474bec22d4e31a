/** What the answer to one of Consul's requests is made from. */
import type { CatalogueChange } from "@x/serf/services";
import type { ClusterAgent, ServiceList } from "../agent/cluster-agent.ts";
import { type HttpResponse, jsonHeaders, type Role } from "../http/request-response.ts";
import type { ServerLog } from "../http/server-log.ts";
import type { RequiredPermission } from "../http/token-auth.ts";
import type { BlockingQuery } from "./blocking-queries.ts";
import type { LocalState } from "./local-state.ts";

/** A request that has passed the gate. */
export interface ConsulCall {
  /** The agent, as far as this client may see it. */
  readonly agent: ClusterAgent;
  /** `undefined` if the client has no token, which only an open route allows. */
  readonly role: Role | undefined;
  readonly localState: LocalState;
  readonly datacenter: string;
  /** The part of the path that the route has in braces. */
  readonly name: string;
  readonly query: URLSearchParams;
  /** The header `Accept`. */
  readonly accept: string;
  readonly log: ServerLog;
  /** Reads the body as a JSON object. */
  readonly body: () => Promise<object>;
  /** The catalogue as far as it has got. Its changes reach the questions of `block`. */
  readonly catalogue: () => Promise<ServiceList>;
  /** Resolves when a long answer may go on without delaying other work. */
  readonly takeTurn: () => Promise<void>;
  /** Answers with an index, at once or after a wait, as `index` and `wait` ask. */
  readonly block: (question: BlockingQuery<CatalogueChange>) => Promise<HttpResponse>;
}

export interface ConsulRoute {
  readonly method: "get" | "put";
  /** `nothing` only where Consul needs no token either. The health page of Spring Cloud sends none. */
  readonly needs: RequiredPermission;
  /** With at most one part in braces: `/v1/health/service/{name}`. */
  readonly path: string;
  /** Whether it applies `filter`. All others refuse one. */
  readonly takesFilter?: true;
  readonly answer: (call: ConsulCall) => Promise<HttpResponse>;
}

/** A successful answer in JSON, without an index. */
export function unindexedResponse(value: unknown): HttpResponse {
  return { status: 200, headers: jsonHeaders, body: JSON.stringify(value) };
}
