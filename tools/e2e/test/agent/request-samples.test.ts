/** Reports a missing sample without the long tests. The compiler does so for RPC commands. */
import { expect, it } from "vitest";
import { readInput } from "../../../../packages/gateway/src/http/request-input.ts";
import { apiRoutes } from "../../../../packages/gateway/src/http/server/http-app.ts";
import { routeSamples } from "./request-samples.ts";

it("request-samples.ts has the required parameters of every HTTP API route", () => {
  const samples = routeSamples("127.0.0.1:7946");

  for (const route of apiRoutes) {
    const key = `${route.method} ${route.path}`;
    const { query = "", body = {} } = samples[key] ?? {};

    expect.soft(() => readInput(route, query, JSON.stringify(body)), key).not.toThrow();
  }
});
