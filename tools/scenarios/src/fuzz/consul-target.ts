/** The fuzz target for the Consul-compatible API: paths, parameters, filters and registrations. */
import { readDeclarations } from "@x/services/internal";
import { agentRoutes } from "../../../../packages/gateway/src/consul/agent-routes.ts";
import { catalogueRoutes } from "../../../../packages/gateway/src/consul/catalogue-routes.ts";
import { itemFilter } from "../../../../packages/gateway/src/consul/filter.ts";
import { entryShape } from "../../../../packages/gateway/src/consul/filterable-fields.ts";
import {
  checkScope,
  readFilter,
  readSelection,
  readWait,
} from "../../../../packages/gateway/src/consul/parameters.ts";
import {
  redactedPath,
  rejectKvWrite,
  unknownPath,
} from "../../../../packages/gateway/src/consul/unsupported-endpoints.ts";
import { writeRoutes } from "../../../../packages/gateway/src/consul/write-routes.ts";
import { HttpProblem } from "../../../../packages/gateway/src/http/problem-details.ts";
import { parseJson } from "../../../../packages/gateway/src/http/request-input.ts";
import { parseTarget, RouteTable } from "../../../../packages/gateway/src/http/router.ts";
import { allowing, type FuzzTarget } from "./fuzz-target.ts";
import { splitRequest } from "./http-target.ts";

const ENTRY = {
  Node: { Node: "web-1", Meta: { rack: "r1" } },
  Service: { Service: "web", Port: 80, Tags: ["v2"], Meta: {} },
  Checks: [{ Status: "passing" }],
};

/** Creates a fuzz target that passes each input to every parser, even after one has rejected it. */
export function consulTarget(): FuzzTarget {
  const routes = new RouteTable([...catalogueRoutes, ...agentRoutes, ...writeRoutes], unknownPath);
  return (bytes) => {
    const { method, target, body } = splitRequest(Buffer.from(bytes));
    const { path, search } = parseTarget(target);
    const query = new URLSearchParams(search);
    for (const read of [
      () => redactedPath(path),
      () => rejectKvWrite(method, path),
      () => routes.find(method, path),
      () => checkScope(query, { datacenter: "dc1", takesFilter: true }),
      () => readSelection(query),
      () => readWait(query),
      () => itemFilter(readFilter(query), entryShape)(ENTRY),
      () => readDeclarations([{ [path.includes("check") ? "check" : "service"]: parseJson(body) }]),
    ]) {
      allowing([HttpProblem, AggregateError], read);
    }
  };
}

/** The seed corpus of valid requests. */
export const CONSUL_REQUESTS: readonly Uint8Array[] = [
  [
    "GET /v1/health/service/web?passing&tag=v2&node-meta=rack:r1&dc=dc1&index=7&wait=1m30s&near=_agent",
  ],
  [
    'GET /v1/health/service/web?filter="v2"+in+Service.Tags+and+not+(Checks.Status!=passing+or+Service.Port==81)',
  ],
  [
    'GET /v1/health/service/web?filter=Node.Meta["rack"]+matches+`^r[0-9]*$`+and+Service.Meta+is+empty',
  ],
  ["PUT /v1/kv/a/b?acquire=1", "{}"],
  ["PUT /v1/agent/service/maintenance/w%C3%A9b?enable=true&reason=disk"],
  [
    "PUT /v1/agent/service/register",
    '{"Name":"web","Port":80,"Tags":["a","b"],"Meta":{"a":"b","c":"d"},"Checks":[{"TTL":"10s"},{"HTTP":"http://localhost/","Interval":"5s"}]}',
  ],
  [
    "PUT /v1/agent/check/register",
    '{"Name":"port","ServiceID":"web","TCP":"[::1]:80","Interval":"5s"}',
  ],
].map(([line, body = ""]) => Buffer.from(`${line} HTTP/1.1\r\n\r\n${body}`));
