/** The HTTP API and the Consul-compatible API. */
import { allTargets } from "../fuzz/all-targets.ts";
import { splitRequest } from "../fuzz/http-target.ts";
import { enlargeText } from "../fuzz/value-enlarger.ts";
import { latin1 } from "./canonical.ts";
import { populate } from "./cluster-view.ts";
import { exchange } from "./sockets.ts";
import { PORTS, TOKEN } from "./subject-agent.ts";
import type { Surface, Treatment } from "./surface.ts";

/** Requests that make the agent exit, join a cluster or run a health check over the network. */
const SKIPPED = /\/v1\/(join|leave|doctor)|"(http|tcp|udp|grpc|h2ping)"/i;
/** Streams, long polls, and requests that wait for other members or report statistics. */
const TIMED = /^GET \S*(\/v1\/(events|logs|agent\b(?!\/))|\/metrics|index)|\/v1\/(queries|keys)/;
/** The headers and JSON fields whose values are derived from the clock. */
const TIMESTAMPS = [/^(date|etag|x-consul-index):.*$/gim, /"(\w*Index|since|\w*At)":[^,}]*/g];

/** Adds the headers that the mutated request lacks, so that it reaches our code. */
function frame(bytes: Uint8Array): Buffer {
  const { method, target, headers, body } = splitRequest(Buffer.from(bytes));
  const fields = Object.entries({
    connection: "close",
    "content-length": Buffer.byteLength(body),
    "content-type": "application/json",
    host: "localhost",
    authorization: `Bearer ${TOKEN}`,
    ...headers,
  }).map(([name, value]) => `${name}: ${value}\r\n`);
  const head = `${method} ${target} HTTP/1.1\r\n${fields.join("")}\r\n`;
  return Buffer.concat([Buffer.from(head, "latin1"), Buffer.from(body)]);
}

function treatmentOf(bytes: Uint8Array): Treatment {
  const text = latin1(bytes);
  if (SKIPPED.test(text)) return "skip";
  if (TIMED.test(text)) return "timed";
  return text.startsWith("GET ") ? "read" : "write";
}

function surface(port: number, recorded: readonly Uint8Array[], paths: readonly string[]): Surface {
  const reads = paths.map((path) => Buffer.from(`GET ${path} HTTP/1.1\r\n\r\n`));
  return {
    isEncrypted: true,
    families: [() => reads, () => recorded],
    enlarge: enlargeText,
    success: /200 OK.*web-1/,
    treatmentOf,
    async open() {
      await populate();
      return {
        send: (bytes) => exchange(port, frame(bytes), "abandon"),
        async observe(bytes) {
          const response = latin1(await exchange(port, frame(bytes), "wait"));
          return TIMESTAMPS.reduce((text, pattern) => text.replace(pattern, "$1"), response);
        },
      };
    },
  };
}

export function httpSurface(): Surface {
  return surface(PORTS.http, allTargets.http.recorded(), [
    "/v1/members?name=(web|ip)-[0-9]%7B1,2%7D.*&tag=port%3D8.",
    "/v1/members/web-1",
    "/v1/services",
    "/v1/services/web?usable=false",
    "/v1/prometheus-targets?service=web",
    "/readyz",
  ]);
}

export function consulSurface(): Surface {
  // The registrations of the seed corpus are skipped, because they have network checks.
  const registration = Buffer.from(
    'PUT /v1/agent/service/register HTTP/1.1\r\n\r\n{"Name":"db","Port":5432,"Tags":["a"],"Weights":{"Passing":3},"Check":{"TTL":"1h"}}',
  );
  return surface(
    PORTS.consul,
    [...allTargets.consul.recorded(), registration],
    [
      "/v1/catalog/services",
      "/v1/catalog/node/web-1",
      "/v1/catalog/nodes?filter=Node+matches+`^w`+or+not+(Meta.role==web)",
      "/v1/catalog/service/web?filter=ServicePort!=81&pretty",
      "/v1/health/service/web?passing=1",
      "/v1/health/state/critical",
    ],
  );
}
