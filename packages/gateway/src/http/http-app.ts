/**
 * The HTTP API as a function from request to answer.
 *
 * Every request passes the same checks: the host and the page that it comes from, the token and its
 * rights, the size limits, the schema.
 */
import { jsonText } from "@x/agent/flags";
import { setTimeout as delay } from "node:timers/promises";
import type { GatewayAgent } from "../agent/gateway-agent.ts";
import type { RecordSource } from "../records/record-feed.ts";
import {
  type Answer,
  headerText,
  type HttpRequest,
  jsonHeaders,
  type Role,
  textAnswer,
  problemAnswer,
} from "./exchange.ts";
import { type HttpLimits, httpLimits } from "./http-limits.ts";
import { openApiDocument } from "./openapi.ts";
import { plainPage } from "./plain-page.ts";
import { agentProblem, HttpProblem } from "./problem.ts";
import { streamFormat, streamHeaders } from "./record-stream.ts";
import { readBody, readInput, readLastEventId } from "./request-input.ts";
import {
  decodePath,
  noSuchPath,
  parseTarget,
  type RequestTarget,
  RouteTable,
  wrongMethod,
} from "./request-target.ts";
import type { Route } from "./route.ts";
import { agentRoutes } from "./routes/agent.ts";
import { doctorRoutes } from "./routes/doctor.ts";
import { eventRoutes } from "./routes/events.ts";
import { healthRoutes } from "./routes/health.ts";
import { keyRoutes } from "./routes/keys.ts";
import { memberRoutes } from "./routes/members.ts";
import { metricsRoutes } from "./routes/metrics.ts";
import { queryRoutes } from "./routes/queries.ts";
import { serviceRoutes } from "./routes/services.ts";
import { ServerLog, type ServerLogOptions } from "./server-log.ts";
import { opensPage, SiteRules } from "./site-rules.ts";
import { StreamSlots } from "./stream-slots.ts";
import { rightsOf, TokenRules, type Tokens } from "./token-rules.ts";
import { Turns } from "./turns.ts";
import { bundledUiFiles } from "./ui-files.ts";

/** Who may use the API. */
export interface AccessRules extends Tokens {
  /** Host names that requests may use, besides `localhost` and IP addresses. */
  readonly names: readonly string[];
}

export interface HttpAppOptions extends AccessRules, ServerLogOptions {
  readonly agent: GatewayAgent;
  readonly limits?: Partial<HttpLimits> | undefined;
}

/** All routes, in the order of the OpenAPI document. */
export const apiRoutes: readonly Route[] = [
  ...memberRoutes,
  ...serviceRoutes,
  ...agentRoutes,
  ...eventRoutes,
  ...queryRoutes,
  ...keyRoutes,
  ...doctorRoutes,
  ...metricsRoutes,
  ...healthRoutes,
];

/** The paths that lead to the dashboard. A link to them may be followed from anywhere. */
const ENTRANCES: ReadonlySet<string> = new Set(["/", "/ui", "/ui/", "/ui/index.html"]);

/** The load balancers of AWS and Google ask for `/`, and count a redirect as a failure. */
const CLOUD_HEALTH_CHECK = /^(?:ELB-HealthChecker|GoogleHC)\//;

/** Answers the requests of one server. */
export class HttpApp {
  readonly log: ServerLog;
  readonly limits: HttpLimits;
  readonly #agent: GatewayAgent;
  readonly #routes = new RouteTable(apiRoutes);
  readonly #turns = new Turns();
  readonly #uiFiles = bundledUiFiles();
  readonly #streams: StreamSlots;
  #sites: SiteRules;
  #tokens: TokenRules;
  /** Created at the first request, so that it does not delay the start. */
  #document: Uint8Array | undefined;

  constructor(options: HttpAppOptions) {
    this.log = new ServerLog(options);
    this.limits = { ...httpLimits, ...options.limits };
    this.#agent = options.agent;
    this.#streams = new StreamSlots(this.limits.streams);
    this.#sites = new SiteRules(options.names);
    this.#tokens = new TokenRules(options);
  }

  /** Applies other names and tokens to all later requests. */
  changeRules(rules: AccessRules): void {
    this.#sites = new SiteRules(rules.names);
    this.#tokens = new TokenRules(rules);
    this.#document = undefined;
  }

  /** Never rejects: errors become answers. */
  async answer(request: HttpRequest): Promise<Answer> {
    try {
      const { method, headers } = request;
      const target = parseTarget(request.target);
      this.#sites.checkHost(target.host ?? headerText(headers, "host") ?? "");
      const isLink = ENTRANCES.has(target.path) && opensPage(method, headers);
      if (!isLink) this.#sites.checkCause(headers);
      // Without a token, whoever can connect is no stranger.
      request.client.role ??= this.#tokens.roleOfAll;
      const isPage = /^(?:\*|\/|\/openapi\.json|\/ui(?:\/.*)?)$/.test(target.path);
      return await (isPage ? this.#page(request, target.path) : this.#call(request, target));
    } catch (error) {
      const problem = agentProblem(error);
      if (problem !== undefined) return problemAnswer(problem);
      this.log.fault(error);
      return problemAnswer(
        new HttpProblem(500, "This is a fault of the gateway: its log tells more"),
      );
    }
  }

  async #call(request: HttpRequest, { path, search }: RequestTarget): Promise<Answer> {
    const { headers, client } = request;
    const { route, params } = this.#routes.find(request.method, path);
    const role = route.isOpen === true ? "reader" : await this.#authenticate(request);
    const right = route.needs ?? (route.method === "get" ? undefined : "change");
    if (right !== undefined) this.#tokens.checkRight(role, right);
    const bodyText =
      route.method === "get" ? undefined : await readBody(request, this.limits.bodyBytes);
    // Health requests are cheap, and must not wait behind costly ones.
    if (route.isOpen !== true) await this.#turns.take();
    const lastEventId = readLastEventId(headerText(headers, "last-event-id"));
    return route.answer({
      // Load balancers add parameters of their own to health requests, to get past caches.
      ...readInput(route, route.isOpen === true ? "" : search, bodyText),
      agent: this.#agent,
      params,
      rights: rightsOf[role],
      accept: headerText(headers, "accept") ?? "",
      lastEventId,
      hold: (open) => this.#streams.hold(open, client.gone),
      stream: (open) => this.#stream(request, open, lastEventId),
    });
  }

  /** @throws {HttpProblem} 401; for a wrong token only after a delay, so that guessing is slow. */
  async #authenticate({ headers, client }: HttpRequest): Promise<Role> {
    const role = this.#tokens.roleOf(headerText(headers, "authorization"));
    if (role === "wrong-token") {
      this.log.warn(`Refused a wrong token from ${client.address}`);
      await delay(this.limits.wrongTokenMs, undefined, { ref: false });
    }
    if (role === "wrong-token" || role === "no-token") throw this.#tokens.refusal(role);
    client.role = role;
    return role;
  }

  async #stream(
    { method, headers, client }: HttpRequest,
    open: () => RecordSource | Promise<RecordSource>,
    lastEventId: number | undefined,
  ): Promise<Answer> {
    const format = streamFormat(headerText(headers, "accept") ?? "");
    // A HEAD request does not read the stream, so the stream would never end.
    if (method === "HEAD") return { status: 200, headers: streamHeaders(format, undefined) };
    const held = await this.#streams.hold(open, client.gone);
    const body = { ...held, format, lastEventId };
    return { status: 200, headers: streamHeaders(format, held.source.caughtUpId), body };
  }

  /** Everything that is no route. Links are relative, since a proxy may add to the path. */
  async #page(request: HttpRequest, path: string): Promise<Answer> {
    const { method, headers } = request;
    const isRoot = path === "/" || path === "*";
    const isHealthCheck =
      method === "OPTIONS" || CLOUD_HEALTH_CHECK.test(headerText(headers, "user-agent") ?? "");
    if (isRoot && isHealthCheck) return textAnswer("ok\n");
    if (method !== "GET" && method !== "HEAD") throw wrongMethod(method, path, ["GET"]);
    if (isRoot || path === "/ui") return { status: 302, headers: { location: "ui/" } };
    if (path === "/openapi.json") {
      const needsToken = this.#tokens.roleOfAll === undefined;
      this.#document ??= Buffer.from(`${jsonText(openApiDocument(apiRoutes, { needsToken }))}\n`);
      return { status: 200, headers: jsonHeaders, body: this.#document };
    }
    const name = decodePath(path.slice("/ui/".length));
    // The files of the dashboard contain nothing about the cluster, so they need no token.
    const file = this.#uiFiles?.get(name);
    if (file !== undefined) return file;
    if (name !== "") throw noSuchPath(path);
    await this.#authenticate(request);
    await this.#turns.take();
    return plainPage(
      await this.#agent.members().catch(() => []),
      this.#agent.link.fault,
      apiRoutes,
    );
  }
}
