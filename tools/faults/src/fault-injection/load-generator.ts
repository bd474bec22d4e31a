/** An open-loop load generator: sends HTTP requests at a fixed rate and counts the failures. */
import { request } from "node:http";

/** The destination of a request. */
export interface Target {
  readonly host: string;
  readonly port: number;
  readonly path?: string;
}

export type RouteName = "haproxy" | "traefik" | "dns";

/** A target resolver for each route. A request fails if its resolver returns `undefined`. */
export type Routes = Readonly<Partial<Record<RouteName, () => Promise<Target | undefined>>>>;

/** Request statistics for one route. */
export interface RouteResults {
  readonly sentCount: number;
  readonly failedCount: number;
  /** From the start of the traffic until the last failed request was sent; 0 if none failed. */
  readonly lastFailureMs: number;
}

/** 50 requests a second on each route, GET and POST in turn. */
const PAUSE_MS = 20;
/** Long enough for HAProxy to give up on one server and ask the next. */
const TIMEOUT_MS = 3_000;

/** Whether a request on a new connection gets the status 200 in time. */
export function answers(target: Target, method = "GET"): Promise<boolean> {
  return new Promise((resolve) => {
    const options = { ...target, method, agent: false, signal: AbortSignal.timeout(TIMEOUT_MS) };
    request(options, (response) => resolve(response.resume().statusCode === 200))
      .on("error", () => resolve(false))
      .end(method === "POST" ? "order=1" : undefined);
  });
}

/** Sends requests while `during` runs, and waits for their answers. */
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
      const target = await find();
      return target !== undefined && (await answers(target, method)) ? undefined : sentMs;
    };
    const next = (): void => void outcomes.push(send(outcomes.length % 2 === 0 ? "GET" : "POST"));
    return { name, outcomes, timer: setInterval(next, PAUSE_MS) };
  });
  try {
    await during();
  } finally {
    for (const { timer } of flows) clearInterval(timer);
  }
  const figures = flows.map(async ({ name, outcomes }): Promise<[string, RouteResults]> => {
    const failures = (await Promise.all(outcomes)).filter((sentMs) => sentMs !== undefined);
    const lastFailureMs = failures.at(-1) ?? 0;
    return [name, { sentCount: outcomes.length, failedCount: failures.length, lastFailureMs }];
  });
  return Object.fromEntries(await Promise.all(figures));
}
