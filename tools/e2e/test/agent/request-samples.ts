/** A valid request for every RPC command and route, for tests that must exercise them all. */
import type {
  CommandName,
  RequestBody,
} from "../../../../packages/agent/src/rpc/commands/command.ts";

export const TOKEN = "full-token";
export const keyOf = (byte: number): string => Buffer.alloc(32, byte).toString("base64");
const payload = new Uint8Array();

/** A valid request for each command, in an order in which they succeed. */
export const rpcSamples = (seed: string): { [Name in CommandName]: RequestBody<Name> } => ({
  handshake: { Version: 1 },
  auth: { AuthKey: TOKEN },
  event: { Name: "deploy", Payload: payload, Coalesce: false },
  "force-leave": { Node: "other", Prune: false },
  join: { Existing: [seed], Replay: false },
  members: null,
  "members-filtered": { Tags: {}, Status: "alive", Name: "" },
  tags: { Tags: { over: "rpc" }, DeleteTags: [] },
  query: {
    FilterNodes: [],
    FilterTags: {},
    RequestAck: false,
    RelayFactor: 0,
    Timeout: 1_000_000_000n,
    Name: "load",
    Payload: payload,
  },
  stream: { Type: "user:never" },
  monitor: { LogLevel: "ERR" },
  stop: { Stop: 99n },
  respond: { ID: 1n, Payload: payload },
  "install-key": { Key: keyOf(2) },
  "use-key": { Key: keyOf(2) },
  "remove-key": { Key: keyOf(1) },
  "list-keys": null,
  stats: null,
  "get-coordinate": { Node: "web" },
  catalogue: { Cursor: "", Wait: false, Service: "", Deltas: false },
  readiness: null,
  "left-members": null,
  reload: null,
  config: null,
  doctor: { RpcAddr: "" },
  register: { Json: '[{"name":"api","check":{"ttl":"1h"}}]', ReplaceChecks: false, Limited: false },
  heartbeat: { ID: "api", Check: "", State: "passing", Output: "" },
  drain: { Service: "api", ID: "", Reason: "", For: 0n, Account: "" },
  "end-drain": { Service: "api", ID: "" },
  instances: null,
  "deregister-check": { ID: "service:api" },
  deregister: { ID: "api" },
  leave: null,
});

interface RouteSample {
  /** The value for `{name}`. Default: `web`, which is a member and a service. */
  readonly name?: string;
  readonly query?: string;
  readonly body?: object;
  /** The expected status, if the request cannot succeed. */
  readonly status?: number;
}

/** What a route needs beyond its path. These routes run first, in this order. */
export const routeSamples = (seed: string): Record<string, RouteSample> => ({
  "get /v1/rtt": { query: "from=web" },
  "get /v1/doctor": { query: "fresh=true" },
  "post /v1/join": { body: { addresses: [seed] } },
  "patch /v1/tags": { body: { set: { over: "http" } } },
  "post /v1/events": { body: { name: "deploy" } },
  "post /v1/queries": { body: { name: "load", timeout: "1s" } },
  "post /v1/members/{name}/force-leave": { name: "other" },
  "post /v1/keys/install": { body: { key: keyOf(2) } },
  "post /v1/keys/use": { body: { key: keyOf(2) } },
  "post /v1/keys/remove": { body: { key: keyOf(1) } },
  // A single member refuses to rotate, which consists of the three steps above.
  "post /v1/keys/rotate": { status: 409 },
  "get /v1/kv/": { status: 404 },
  "get /v1/kv/{name}": { status: 404 },
  "get /v1/health/state/{name}": { name: "any" },
  "put /v1/agent/service/register": { body: { Name: "api", Check: { TTL: "1h" } } },
  "put /v1/agent/check/register": { body: { Name: "job", ServiceID: "api", TTL: "1h" } },
  "put /v1/agent/check/pass/{name}": { name: "job" },
  "put /v1/agent/check/warn/{name}": { name: "job" },
  "put /v1/agent/check/fail/{name}": { name: "job" },
  "put /v1/agent/check/update/{name}": { name: "job", body: { Status: "passing" } },
  "put /v1/agent/service/maintenance/{name}": { name: "api", query: "enable=true" },
  "put /v1/agent/maintenance": { query: "enable=false" },
  "put /v1/agent/check/deregister/{name}": { name: "job" },
  "put /v1/agent/service/deregister/{name}": { name: "api" },
});
