/**
 * The HTTP API as a function from request to response.
 *
 * Requests are checked for host, origin, token, permission, size and schema, in that order.
 */
import { jsonText } from "@x/agent/formats";
import type { RecordSource } from "../../records/record-feed.ts";
import {
  type HttpResponse,
  headerValue,
  type HttpRequest,
  jsonHeaders,
  textResponse,
  problemResponse,
} from "../request-response.ts";
import { type Admission, HttpGate, type HttpGateOptions } from "../admission-control.ts";
import { openApiDocument } from "./openapi.ts";
import { fallbackPage } from "./fallback-page.ts";
import { streamFormat, streamHeaders } from "../record-stream.ts";
import { readBody, readInput, readLastEventId } from "../request-input.ts";
import {
  decodePath,
  noSuchPath,
  parseTarget,
  type RequestTarget,
  RouteTable,
  wrongMethod,
} from "../router.ts";
import type { Route } from "../route.ts";
import { agentRoutes } from "../routes/agent.ts";
import { dashboardRoutes } from "../routes/dashboard.ts";
import { doctorRoutes } from "../routes/doctor.ts";
import { eventRoutes } from "../routes/events.ts";
import { healthRoutes } from "../routes/health.ts";
import { keyRoutes } from "../routes/keys.ts";
import { memberRoutes } from "../routes/members.ts";
import { metricsRoutes } from "../routes/metrics.ts";
import { queryRoutes } from "../routes/queries.ts";
import { drainRoutes } from "../routes/drain.ts";
import { serviceRoutes } from "../routes/services.ts";
import { isNavigation } from "../origin-policy.ts";
import { bundledUiFiles } from "./ui-files.ts";

/** All routes, in the order of the OpenAPI document. */
export const apiRoutes: readonly Route[] = [
  ...memberRoutes,
  ...serviceRoutes,
  ...drainRoutes,
  ...agentRoutes,
  ...eventRoutes,
  ...queryRoutes,
  ...keyRoutes,
  ...doctorRoutes,
  ...metricsRoutes,
  ...healthRoutes,
  ...dashboardRoutes,
];

/**
 * The paths that open the dashboard. A browser that navigates to one of them skips the origin
 * check, so that links from other sites work.
 */
const DASHBOARD_PATHS: ReadonlySet<string> = new Set(["/", "/ui", "/ui/", "/ui/index.html"]);

/**
 * Matches the `User-Agent` of AWS and Google load balancer health checks. They probe `/`, and would
 * treat the redirect to the dashboard as a failure.
 */
const CLOUD_HEALTH_CHECK = /^(?:ELB-HealthChecker|GoogleHC)\//;

export class HttpApp {
  readonly gate: HttpGate;
  readonly #routes = new RouteTable(apiRoutes);
  readonly #uiFiles = bundledUiFiles();
  /** The OpenAPI document, built lazily to keep startup fast. */
  #document: { readonly needsToken: boolean; readonly body: Uint8Array } | undefined;

  constructor(options: HttpGateOptions) {
    this.gate = new HttpGate(options);
  }

  /** Handles a request. Errors are returned as HTTP responses, so this never rejects. */
  async handle(request: HttpRequest): Promise<HttpResponse> {
    try {
      const { method, headers } = request;
      const target = parseTarget(request.target);
      const { sites, tokens } = this.gate;
      sites.checkHost(target.host ?? headerValue(headers, "host") ?? "");
      const isLink = DASHBOARD_PATHS.has(target.path) && isNavigation(method, headers);
      if (!isLink) sites.checkOrigin(headers);
      // If no token is configured, every connection counts as authenticated.
      if (tokens.anonymousRole !== undefined) request.client.takeRole(tokens.anonymousRole);
      const isPage = /^(?:\*|\/|\/openapi\.json|\/ui(?:\/.*)?)$/.test(target.path);
      return await (isPage ? this.#page(request, target.path) : this.#call(request, target));
    } catch (error) {
      return problemResponse(this.gate.problemOf(error));
    }
  }

  async #call(request: HttpRequest, { path, search }: RequestTarget): Promise<HttpResponse> {
    const { gate } = this;
    const { headers, client, certificateExpiryMs } = request;
    const { route, params } = this.#routes.find(request.method, path);
    const isOpen = route.needs === "nothing";
    const { role, permissions, agent } = isOpen
      ? gate.admission("reader")
      : await this.#admit(request);
    gate.tokens.checkPermission(role, route.needs);
    const bodyText =
      route.method === "get" ? undefined : await readBody(request, gate.limits.bodyBytes);
    // Routes that need no token are health probes. They are cheap, and must not wait behind
    // expensive requests.
    if (!isOpen) await gate.waitForTimeSlice();
    const lastEventId = readLastEventId(headerValue(headers, "last-event-id"));
    return route.handle({
      // Ignore the query string of health probes, because load balancers add cache-busting
      // parameters that validation would reject.
      ...readInput(route, isOpen ? "" : search, bodyText),
      agent,
      certificateExpiryMs,
      params,
      permissions,
      accept: headerValue(headers, "accept") ?? "",
      lastEventId,
      waitForTimeSlice: () => gate.yieldThenWaitForTimeSlice(),
      hold: (open) => gate.hold(client, open),
      stream: (open) => this.#stream(request, open, lastEventId),
    });
  }

  #admit({ headers, client }: HttpRequest): Promise<Admission> {
    return this.gate.admit(client, headerValue(headers, "authorization"));
  }

  async #stream(
    { method, headers, client }: HttpRequest,
    open: () => RecordSource | Promise<RecordSource>,
    lastEventId: number | undefined,
  ): Promise<HttpResponse> {
    const format = streamFormat(headerValue(headers, "accept") ?? "");
    // Do not open the stream for a HEAD request. The response has no body, so nothing would read
    // the stream and it would never end.
    if (method === "HEAD") return { status: 200, headers: streamHeaders(format, undefined) };
    const held = await this.gate.hold(client, open);
    const body = { ...held, format, lastEventId };
    return { status: 200, headers: streamHeaders(format, held.source.caughtUpId), body };
  }

  /** Serves the non-API paths. Links are relative, because a proxy may add a path prefix. */
  async #page(request: HttpRequest, path: string): Promise<HttpResponse> {
    const { method, headers } = request;
    const isRoot = path === "/" || path === "*";
    const isHealthCheck =
      method === "OPTIONS" || CLOUD_HEALTH_CHECK.test(headerValue(headers, "user-agent") ?? "");
    if (isRoot && isHealthCheck) return textResponse("ok\n");
    if (method !== "GET" && method !== "HEAD") throw wrongMethod(method, path, ["GET", "HEAD"]);
    if (isRoot || path === "/ui") return { status: 302, headers: { location: "ui/" } };
    if (path === "/openapi.json") {
      const needsToken = this.gate.tokens.anonymousRole === undefined;
      if (this.#document?.needsToken !== needsToken) {
        const body = Buffer.from(`${jsonText(openApiDocument(apiRoutes, { needsToken }))}\n`);
        this.#document = { needsToken, body };
      }
      return { status: 200, headers: jsonHeaders, body: this.#document.body };
    }
    const name = decodePath(path.slice("/ui/".length));
    // The files of the dashboard contain nothing about the cluster, so they need no token.
    const file = this.#uiFiles?.get(name);
    if (file !== undefined) return file;
    if (name !== "") throw noSuchPath(path);
    const { agent } = await this.#admit(request);
    const members = await agent.members().catch(() => []);
    await this.gate.yieldThenWaitForTimeSlice();
    return fallbackPage(members, agent.link.fault, apiRoutes);
  }
}
