/** An open-loop load generator: sends HTTP requests at a fixed rate and counts the failures. */
import { request } from "node:http";

/** The destination of a request. */
export interface Target {
  readonly host: string;
  readonly port: number;
  readonly path?: string;
}

export type RouteName = "haproxy" | "traefik" | "dns";

/**
 * For each way of reaching the site, a function that returns the destination of the next request.
 * The request counts as failed if the function returns `undefined`.
 */
export type Routes = Readonly<Partial<Record<RouteName, () => Promise<Target | undefined>>>>;

/** Request statistics for one route. */
export interface RouteResults {
  readonly sentCount: number;
  readonly failedCount: number;
  /** From the start of the traffic until the last failed request was sent; 0 if none failed. */
  readonly lastFailureMs: number;
}

/**
 * The interval between requests on each route (50 per second). Requests alternate between GET and
 * POST.
 */
const REQUEST_INTERVAL_MS = 20;
/**
 * The request timeout, which includes the DNS lookup. It is long enough for HAProxy to time out on
 * one server and retry on another.
 */
export const TIMEOUT_MS = 3_000;

/** Sends a request on a new connection, and returns whether it gets status 200 in time. */
export function answers(
  target: Target,
  method = "GET",
  signal = AbortSignal.timeout(TIMEOUT_MS),
): Promise<boolean> {
  return new Promise((resolve) => {
    const options = { ...target, method, agent: false, signal };
    request(options, (response) => resolve(response.resume().statusCode === 200))
      .on("error", () => resolve(false))
      .end(method === "POST" ? "order=1" : undefined);
  });
}

/**
 * Sends requests on every route while `during` runs, waits for the outstanding responses, and
 * returns statistics for each route.
 */
export async function withTraffic(
  routes: Routes,
  during: () => Promise<void>,
): Promise<Partial<Record<RouteName, RouteResults>>> {
  const startMs = performance.now();
  const flows = Object.entries(routes).map(([name, find]) => {
    /** Each entry resolves to the send time of a failed request, or `undefined` on success. */
    const outcomes: Promise<number | undefined>[] = [];
    const send = async (method: string): Promise<number | undefined> => {
      const sentMs = performance.now() - startMs;
      const deadline = AbortSignal.timeout(TIMEOUT_MS);
      const target = await find();
      return target !== undefined && (await answers(target, method, deadline)) ? undefined : sentMs;
    };
    const next = (): void => void outcomes.push(send(outcomes.length % 2 === 0 ? "GET" : "POST"));
    return { name, outcomes, timer: setInterval(next, REQUEST_INTERVAL_MS) };
  });
  try {
    await during();
  } finally {
    for (const { timer } of flows) clearInterval(timer);
  }
  const results = flows.map(async ({ name, outcomes }): Promise<[string, RouteResults]> => {
    const failures = (await Promise.all(outcomes)).filter((sentMs) => sentMs !== undefined);
    const lastFailureMs = failures.at(-1) ?? 0;
    return [name, { sentCount: outcomes.length, failedCount: failures.length, lastFailureMs }];
  });
  return Object.fromEntries(await Promise.all(results));
}
