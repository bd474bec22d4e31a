/** Reads the target of a request, and finds its route. */
import { HttpProblem } from "./problem-details.ts";
import type { RequiredPermission } from "./token-auth.ts";

/** The parts of a request's target. */
export interface RequestTarget {
  /** The host of an absolute target such as `http://host/path`. It overrides the `Host` header. */
  readonly host: string | undefined;
  /** The path, still percent-encoded. */
  readonly path: string;
  /** The text after `?`. */
  readonly search: string;
}

/** Splits a request target into host, path and query. Source: RFC 9112 §3.2. */
export function parseTarget(target: string): RequestTarget {
  // Percent-encode raw UTF-8, which curl sends unescaped and Node decodes as Latin-1.
  const encoded = target.replaceAll(
    /[\x80-\xff]/g,
    (byte) => `%${byte.charCodeAt(0).toString(16)}`,
  );
  const [, host, path = "", search = ""] =
    /^(?:https?:\/\/([^/?#]*))?([^?#]*)(?:\?([^#]*))?/i.exec(encoded) ?? [];
  return { host, path: path || "/", search };
}

/** @throws {HttpProblem} 400 if the text is not percent-encoded UTF-8. */
export function decodePath(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch (error) {
    if (!(error instanceof URIError)) throw error;
    throw new HttpProblem(400, "The path is not percent-encoded UTF-8: write % itself as %25");
  }
}

/** The route fields that are needed for matching. */
interface RoutePattern {
  /** The HTTP method, in lower case. */
  readonly method: string;
  /** The path, with parameters in braces: `/v1/members/{name}`. */
  readonly path: string;
  /**
   * The permission that a client needs. GET routes that need `nothing` also accept OPTIONS, which
   * HAProxy uses for health checks.
   */
  readonly needs: RequiredPermission;
}

/** A matched route and its path parameters. */
export interface RouteMatch<Route> {
  readonly route: Route;
  readonly params: Readonly<Record<string, string>>;
}

/** The routes by path and method. */
export class RouteTable<Route extends RoutePattern> {
  readonly #strict: readonly (readonly [RegExp, Route])[];
  /**
   * Fallback patterns that allow `/` inside a path parameter. They are needed because nginx decodes
   * `%2F` to `/` when it proxies the gateway under a sub-path.
   */
  readonly #withSlashes: readonly (readonly [RegExp, Route])[];
  readonly #notFound: (path: string) => HttpProblem;

  constructor(routes: readonly Route[], notFound: (path: string) => HttpProblem = noSuchPath) {
    this.#notFound = notFound;
    const patterns = (value: string): readonly (readonly [RegExp, Route])[] =>
      routes.map((route) => [
        new RegExp(`^${route.path.replaceAll(/\{(\w+)\}/g, `(?<$1>${value})`)}$`),
        route,
      ]);
    this.#strict = patterns("[^/]+");
    this.#withSlashes = patterns(".+");
  }

  /**
   * @throws {HttpProblem} 404 for an unknown path, 405 for a wrong method, or 400 if a path
   *   parameter is not percent-encoded UTF-8.
   */
  find(method: string, path: string): RouteMatch<Route> {
    let matches = this.#strict.filter(([pattern]) => pattern.test(path));
    if (matches.length === 0) matches = this.#withSlashes.filter(([pattern]) => pattern.test(path));
    if (matches.length === 0) throw this.#notFound(path);
    const [pattern, route] = matches.find(([, each]) => methodsOf(each).includes(method)) ?? [];
    if (pattern === undefined || route === undefined) {
      const allowed = matches.flatMap(([, each]) => methodsOf(each));
      throw wrongMethod(method, path, allowed);
    }
    const values = Object.entries(pattern.exec(path)?.groups ?? {});
    return {
      route,
      params: Object.fromEntries(values.map(([key, text]) => [key, decodePath(text)])),
    };
  }
}

/**
 * Returns the methods that a route accepts. GET routes that need no token also accept OPTIONS,
 * which is HAProxy's default health check method.
 */
function methodsOf({ method, needs }: RoutePattern): readonly string[] {
  if (method !== "get") return [method.toUpperCase()];
  return needs === "nothing" ? ["GET", "HEAD", "OPTIONS"] : ["GET", "HEAD"];
}

export function noSuchPath(path: string): HttpProblem {
  return new HttpProblem(404, `Unknown path ${path}: /openapi.json lists all endpoints`);
}

export function wrongMethod(method: string, path: string, allowed: readonly string[]): HttpProblem {
  const text = `${path} supports ${allowed.join(", ")}, not ${method}`;
  return new HttpProblem(405, text, { headers: { allow: allowed.join(", ") } });
}
