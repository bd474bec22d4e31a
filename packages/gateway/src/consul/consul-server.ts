/**
 * The part of Consul's HTTP API with which tools find services, translated from the catalogue.
 *
 * It runs behind the server and the gate of our own API, on a port of its own. Only
 * `../consul-api.ts` imports from this folder.
 *
 * Reading order: `catalogue-routes.ts`, `health-checks.ts`, `blocking-queries.ts`, `write-routes.ts`.
 */
import { RpcError } from "@x/agent/rpc-client";
import { ServiceError } from "@x/agent/services";
import type { CatalogueChange } from "@x/serf/services";
import type { ClusterAgent, ServiceList } from "../agent/cluster-agent.ts";
import { readyList } from "../agent/list-state-policy.ts";
import {
  type HttpResponse,
  headerValue,
  type HttpClient,
  type HttpRequest,
  isLimited,
  jsonHeaders,
  textResponse,
} from "../http/request-response.ts";
import { HttpGate } from "../http/admission-control.ts";
import {
  type ReloadableHttpServer,
  type ServedApp,
  type ServerOptions,
  serveHttp,
} from "../http/server/http-server.ts";
import { HttpProblem } from "../http/problem-details.ts";
import { parseJson, readBody } from "../http/request-input.ts";
import { type RouteMatch, parseTarget, RouteTable } from "../http/router.ts";
import { agentRoutes } from "./agent-routes.ts";
import { BlockingQueries, type BlockingQuery } from "./blocking-queries.ts";
import { catalogueRoutes } from "./catalogue-routes.ts";
import type { ConsulCall, ConsulRoute } from "./consul-route.ts";
import { LocalState } from "./local-state.ts";
import { checkScope, readWait } from "./parameters.ts";
import { rejectKvWrite, redactedPath, unknownPath } from "./unsupported-endpoints.ts";
import { writeRoutes } from "./write-routes.ts";

/**
 * Prometheus keeps one request waiting for each service and job. They count as `streams`. The read
 * token must be able to have all of them, and further connections for requests that do not wait.
 */
const LIMITS = { streams: 4_096, connections: 5_120 } as const;
/** The full token may have an eighth more requests waiting, so the read token cannot lock it out. */
const FULL_TOKEN_HEADROOM = 9 / 8;

/** As in a Compose file, and in DNS with Consul's domain. No public site can have such a name. */
const CONSUL_NAME = /(?:^|\.)consul$/;

/** The gate's own advice names a header, which users of Consul's tools do not set themselves. */
const SEND_TOKEN_HINT =
  "The token is missing or wrong. Set the client's Consul token (X-Consul-Token, CONSUL_HTTP_TOKEN) to " +
  "the agent's http_read_token, or to its services_token if the client registers services";

/**
 * Starts to listen.
 *
 * @throws as `startHttpServer`.
 */
export async function serveConsulApi(
  options: ServerOptions,
  datacenter: string,
): Promise<ReloadableHttpServer> {
  const app = new ConsulApp(options, datacenter);
  const server = await serveHttp(app, options);
  return { ...server, close: () => server.close().finally(() => app.close()) };
}

class ConsulApp implements ServedApp {
  readonly gate: HttpGate;
  readonly #datacenter: string;
  readonly #routes = new RouteTable(
    [...catalogueRoutes, ...agentRoutes, ...writeRoutes],
    unknownPath,
  );
  readonly #blockingQueries = new BlockingQueries<CatalogueChange>(() => this.gate.takeTurn());
  readonly #localState: LocalState;
  #waitingCount = 0;
  #unsubscribe: (() => void) | undefined;

  constructor(options: ServerOptions, datacenter: string) {
    this.gate = new HttpGate({ ...options, limits: { ...LIMITS, ...options.limits } });
    this.#datacenter = datacenter;
    this.#localState = new LocalState(this.gate.agent);
  }

  /** Consul's clients show the body of an error as it is, so it is plain text. */
  async answer(request: HttpRequest): Promise<HttpResponse> {
    try {
      return await this.#call(request);
    } catch (error) {
      // Nobody reads the answer, and the end of a wait is no fault.
      if (error === request.client.gone.reason) return { status: 503 };
      const { status, message, headers } =
        error instanceof ServiceError
          ? new HttpProblem(error.code === "not-found" ? 404 : 400, error.message)
          : this.gate.problemOf(error);
      const answer = textResponse(`${status === 401 ? SEND_TOKEN_HINT : message}\n`);
      return { ...answer, status, headers: { ...answer.headers, ...headers } };
    }
  }

  close(): void {
    this.#unsubscribe?.();
  }

  async #call(request: HttpRequest): Promise<HttpResponse> {
    const { gate } = this;
    const { headers, client } = request;
    const { host, path, search } = parseTarget(request.target);
    gate.sites.checkHost(host ?? headerValue(headers, "host") ?? "", CONSUL_NAME);
    gate.sites.checkOrigin(headers);
    const query = new URLSearchParams(search);
    const { route, params } = this.#find(request.method, path, query);
    const admitted = await gate
      .admit(client, authorizationOf(request, query))
      .catch((error: unknown) => {
        const isStranger = error instanceof HttpProblem && error.status === 401;
        if (isStranger && route.needs === "nothing") return undefined;
        throw error;
      });
    const { role, agent } = admitted ?? gate.admission("reader");
    gate.tokens.checkPermission(role, route.needs);
    await gate.takeTurn();
    const call: ConsulCall = {
      agent,
      role: admitted?.role,
      localState: this.#localState,
      datacenter: this.#datacenter,
      name: params["name"] ?? "",
      query,
      accept: headerValue(headers, "accept") ?? "",
      log: gate.log,
      body: async () => asObject(parseJson(await readBody(request, gate.limits.bodyBytes))),
      catalogue: () => this.#catalogue(agent),
      takeTurn: () => gate.takeTurn(),
      block: (question) => this.#block(question, query, client),
    };
    if (admitted === undefined) return route.answer(call).catch(refuseWithoutDetails);
    if (route.method === "get") return route.answer(call);
    // The catalogue has only the state of each instance, and does not notice other changes of checks.
    const { answer, change } = await this.#localState.watchChecks(
      () => route.answer(call),
      () => this.#blockingQueries.hasReaders,
    );
    if (change !== undefined) this.#blockingQueries.noteChange(change);
    return answer;
  }

  /**
   * Refuses what no token would allow, so that nobody goes to fetch a greater one. Many programs hide
   * such an answer, so the operator is told too.
   */
  #find(method: string, path: string, query: URLSearchParams): RouteMatch<ConsulRoute> {
    try {
      rejectKvWrite(method, path);
      const found = this.#routes.find(method, path);
      const takesFilter = found.route.takesFilter === true;
      checkScope(query, { datacenter: this.#datacenter, takesFilter });
      return found;
    } catch (error) {
      if (!(error instanceof HttpProblem)) throw error;
      const request = `${method} ${JSON.stringify(redactedPath(path))}`;
      this.gate.log.warnOnce(
        "rejected requests",
        `Rejected ${request} on the Consul API: ${error.message.slice(0, 400)}`,
      );
      throw error;
    }
  }

  async #catalogue(agent: ClusterAgent): Promise<ServiceList> {
    // This waits for the documents of a gateway that starts. After a 503, tools pause for seconds.
    const list = await readyList(
      agent,
      this.#unsubscribe === undefined ? { waitMs: Infinity } : {},
    );
    this.#unsubscribe ??= list.catalogue.subscribe((change) =>
      this.#blockingQueries.noteChange(change),
    );
    return list;
  }

  async #block(
    question: BlockingQuery<CatalogueChange>,
    query: URLSearchParams,
    client: HttpClient,
  ): Promise<HttpResponse> {
    const wait = { ...readWait(query), gone: client.gone };
    const count = wait.index === 0 ? 0 : 1;
    const limit = this.gate.limits.streams * (isLimited(client.role) ? 1 : FULL_TOKEN_HEADROOM);
    if (count > 0 && this.#waitingCount + count > limit) {
      const text = `Too many blocking queries (${this.#waitingCount}): use another agent, or omit ?index`;
      throw new HttpProblem(503, text);
    }
    if (count > 0) client.watchForEnd();
    this.#waitingCount += count;
    try {
      const { body, index } = await this.#blockingQueries.read(question, wait);
      return { status: 200, headers: { ...jsonHeaders, ...indexHeaders(index) }, body };
    } finally {
      this.#waitingCount -= count;
    }
  }
}

/** Go's client fails without the last two. The spelling is Consul's, which some clients expect. */
function indexHeaders(index: number): Record<string, string> {
  return {
    "X-Consul-Index": String(index),
    "X-Consul-Knownleader": "true",
    "X-Consul-Lastcontact": "0",
  };
}

/** The token as the gate takes it: in the form of the header, with one character for each byte. */
function authorizationOf({ headers }: HttpRequest, query: URLSearchParams): string | undefined {
  const inQuery = Buffer.from(query.get("token") ?? "").toString("latin1");
  const token = inQuery || headerValue(headers, "x-consul-token");
  return token ? `Bearer ${token}` : headerValue(headers, "authorization");
}

function asObject(value: unknown): object {
  if (typeof value === "object" && value !== null && !Array.isArray(value)) return value;
  throw new HttpProblem(400, "The body must be a JSON object");
}

/** The error of an agent that is away may name its address. */
function refuseWithoutDetails(error: unknown): never {
  throw error instanceof RpcError ? new HttpProblem(503, "The agent is not responding") : error;
}
