/**
 * The fuzz target for the gateway's HTTP server. It covers the parsing that happens after Node has
 * split a request into its URL, headers and body.
 */
import { maxHeaderSize } from "node:http";
import { RpcError } from "../../../../packages/agent/src/rpc/client/rpc-error.ts";
import { filterMembers } from "../../../../packages/gateway/src/agent/member-filter.ts";
import { apiRoutes } from "../../../../packages/gateway/src/http/server/http-app.ts";
import { problemResponse } from "../../../../packages/gateway/src/http/request-response.ts";
import { HttpProblem } from "../../../../packages/gateway/src/http/problem-details.ts";
import { streamFormat } from "../../../../packages/gateway/src/http/record-stream.ts";
import { readInput, readLastEventId } from "../../../../packages/gateway/src/http/request-input.ts";
import {
  decodePath,
  parseTarget,
  RouteTable,
} from "../../../../packages/gateway/src/http/router.ts";
import { eventFilter } from "../../../../packages/gateway/src/http/routes/events.ts";
import { OriginPolicy } from "../../../../packages/gateway/src/http/origin-policy.ts";
import { TokenAuth } from "../../../../packages/gateway/src/http/token-auth.ts";
import { member } from "../../../../packages/gateway/test/support/members.ts";
import { allowing, type FuzzTarget } from "./fuzz-target.ts";

/**
 * Creates a fuzz target that passes each input to every HTTP request parser, even if an earlier
 * parser rejected it.
 */
export function httpTarget(): FuzzTarget {
  const routes = new RouteTable(apiRoutes);
  const sites = new OriginPolicy(["ops.example.com"]);
  const tokens = new TokenAuth({ token: "secret", readToken: "read" });
  const members = [member("ip-10-0-1-185.eu-west-1.compute.internal", { role: "web" })];
  return (bytes) => {
    const { method, target, headers, body } = splitRequest(Buffer.from(bytes));
    const { host, path, search } = parseTarget(target);
    const query = new URLSearchParams(search);
    tokens.roleOf(headers["authorization"]);
    streamFormat(headers["accept"] ?? "");
    allowing([RpcError], () => filterMembers(members, { name: query.get("name") ?? "" }));
    for (const read of [
      () => sites.checkHost(host ?? headers["host"] ?? ""),
      () => sites.checkOrigin(headers),
      () => decodePath(path),
      () => readLastEventId(headers["last-event-id"]),
      () => eventFilter(query.get("filter") ?? ""),
      () => readInput(routes.find(method, path).route, search, body),
    ]) {
      try {
        read();
      } catch (error) {
        if (!(error instanceof HttpProblem)) throw error;
        problemResponse(error);
      }
    }
  };
}

/** Splits a request more leniently than Node does, so that more inputs reach our parsers. */
export function splitRequest(bytes: Buffer): {
  readonly method: string;
  readonly target: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
} {
  const [head = ""] = bytes.toString("latin1").split("\r\n\r\n", 1);
  const [firstLine = "", ...lines] = head.slice(0, maxHeaderSize).split("\r\n");
  const [method = "", target = ""] = firstLine.split(" ");
  const fields = lines.map((line): [string, string] => {
    const colon = line.indexOf(":");
    return [line.slice(0, colon).toLowerCase(), line.slice(colon + 1).trim()];
  });
  const body = bytes.subarray(head.length + 4).toString();
  return { method, target, headers: Object.fromEntries(fields), body };
}

const BROWSER =
  "Host: [fd00::1]:8373\r\nOrigin: https://ops.example.com:8443\r\nSec-Fetch-Site: same-origin";
const API_CLIENT =
  "Host: localhost\r\nAuthorization: Bearer secret\r\nLast-Event-ID: 1700000000000000";

/** The seed corpus of valid requests. */
export const HTTP_REQUESTS: readonly Uint8Array[] = [
  ["GET /v1/members?name=ip-.*%5C.(internal|local)&status=alive&tag=role%3Dweb", API_CLIENT],
  ["GET http://127.0.0.1:8373/v1/members/w%C3%A9b%2F2", "Referer: http://ops.example.com/ui/"],
  [
    "GET /v1/events?filter=member-join,+user:deploy",
    `${API_CLIENT}\r\nAccept: application/x-ndjson`,
  ],
  ["GET /v1/logs?level=debug", API_CLIENT],
  ["GET /v1/services/web?usable=true", BROWSER],
  ["GET /v1/prometheus-targets?service=web&port=9100&port-tag=exporter&tag=a=b", API_CLIENT],
  ["POST /v1/events", BROWSER, '{"name":"deploy","payloadBase64":"/wA=","coalesce":false}'],
  [
    "POST /v1/queries",
    API_CLIENT,
    '{"name":"a","nodes":["b"],"tags":{"c":"d"},"timeout":"1m30.5s"}',
  ],
  ["POST /v1/join", API_CLIENT, '{"addresses":["[fd00::2]:7946"],"replay":true}'],
  ["POST /v1/keys/install", API_CLIENT, '{"key":"T9jncgl9mbLus+baTTa7q7nPSUrXwbDi2dhbtqir37s="}'],
  ["PATCH /v1/tags", BROWSER, '{"set":{"role":"w\\u00e9b","__proto__":"x"},"delete":["port"]}'],
  ["PUT /v1/drain?service=web", BROWSER, '{"reason":"new disk"}'],
].map(([line, headers, body = ""]) => Buffer.from(`${line} HTTP/1.1\r\n${headers}\r\n\r\n${body}`));
