/**
 * Passes a client's command to the agent, and creates the response.
 *
 * Source: RPC specification §5.
 */
import { type Format, zeroValue } from "@x/swim/wire/internal";
import type { KeyOutcome, RunningQuery } from "@x/serf/node";
import { redactHandlerCommands } from "../../../formats/redact-commands.ts";
import {
  commandCodecs,
  type CommandName,
  type QueryRequest,
  type Request,
  UNSUPPORTED_COMMAND,
} from "../../commands/command.ts";
import { encodeValue } from "../../codec/rpc-values.ts";
import { compileMembersFilter } from "./members-filter.ts";
import type { MembersResponseCache } from "./members-response-cache.ts";
import { type Access, isAllowedForServices } from "./services-token-access.ts";
import type { StatsResponseCache } from "./stats-response-cache.ts";
import type { Backend } from "./backend.ts";
import { runCall } from "./call-runner.ts";
import { toWireCoordinate, toWireKeys, toWireMember } from "./wire-records.ts";

/** Commands that the session handles itself. */
type SessionCommand = "auth" | "handshake" | "monitor" | "query" | "respond" | "stop" | "stream";

/** A command that is passed to the agent. */
export type AgentRequest = Exclude<Request, { readonly command: SessionCommand }>;

/**
 * The content of a response: the error text (empty for success), and the encoded body if there is
 * one.
 */
export interface RequestOutcome {
  readonly error: string;
  readonly body?: Uint8Array;
}

export interface RequestPorts {
  readonly backend: Backend;
  readonly membersBody: MembersResponseCache;
  readonly statsBody: StatsResponseCache;
  /** Leaves the cluster gracefully. Concurrent requests share a single leave. */
  readonly leave: () => Promise<void>;
  /** How many records were dropped so far for slow readers. */
  readonly droppedRecordCount: () => number;
}

interface CommandResult {
  readonly error?: string;
  readonly body?: unknown;
  /** The body, if it is encoded already. */
  readonly encoded?: Uint8Array;
}

/** Never throws or rejects: an error of the agent becomes the response. */
export function runRequest(
  ports: RequestPorts,
  request: AgentRequest,
  access: Access,
): RequestOutcome | Promise<RequestOutcome> {
  try {
    const answer = execute(ports, request, access);
    if (!(answer instanceof Promise)) return toOutcome(request.command, answer);
    return answer.then(
      (settled) => toOutcome(request.command, settled),
      (error: unknown) => toFailure(request.command, error),
    );
  } catch (error) {
    return toFailure(request.command, error);
  }
}

/** @returns an error response if the services token does not permit the request. */
export function checkServicesToken(request: Request): RequestOutcome | undefined {
  if (isAllowedForServices(request)) return undefined;
  const text = `The services token does not allow '${request.command}'. Use the agent's RPC token`;
  return toFailure(request.command, text);
}

function execute(
  ports: RequestPorts,
  request: AgentRequest,
  access: Access,
): CommandResult | Promise<CommandResult> {
  const { backend } = ports;
  switch (request.command) {
    case "members":
      return { encoded: ports.membersBody.encoded() };
    case "members-filtered": {
      const isWanted = compileMembersFilter(request.body);
      return { body: { Members: backend.members().filter(isWanted).map(toWireMember) } };
    }
    case "join": {
      const { Existing, Replay } = request.body;
      return backend
        .join(Existing, { ignoreOldEvents: !Replay })
        .then((Num) => ({ body: { Num } }));
    }
    case "leave":
      return ports.leave().then(() => ({}));
    case "force-leave": {
      const { Node, Prune } = request.body;
      return backend.forceLeave(Node, { prune: Prune }).then(() => ({}));
    }
    case "event": {
      const { Name, Payload, Coalesce } = request.body;
      backend.userEvent(Name, Payload ?? new Uint8Array(), { coalesce: Coalesce });
      // Backpressure delays only the response. The event is already queued, which preserves order.
      return backend.hasRoomForEvent ? {} : backend.roomForEvent().then(() => ({}));
    }
    case "tags": {
      const { Tags, DeleteTags } = request.body;
      return backend.updateTags({ set: Tags, deleted: DeleteTags }).then(() => ({}));
    }
    case "install-key":
      return backend.keys.install(request.body.Key).then(toKeysResult);
    case "use-key":
      return backend.keys.use(request.body.Key).then(toKeysResult);
    case "remove-key":
      return backend.keys.remove(request.body.Key).then(toKeysResult);
    case "list-keys":
      return backend.keys.list().then(toKeyListResult);
    case "stats": {
      const stats = withDropCount(backend.stats(), ports.droppedRecordCount());
      return {
        encoded: ports.statsBody.encoded(access === "full" ? stats : redactHandlerCommands(stats)),
      };
    }
    case "get-coordinate":
      return { body: toWireCoordinate(backend.coordinate(request.body.Node)) };
    default: {
      const body = runCall(backend, request, access);
      return body instanceof Promise ? body.then((settled) => ({ body: settled })) : { body };
    }
  }
}

function toKeysResult(outcome: KeyOutcome): CommandResult {
  return { error: outcome.error ?? "", body: toWireKeys(outcome, { listsKeys: false }) };
}

function toKeyListResult(outcome: KeyOutcome): CommandResult {
  return { error: outcome.error ?? "", body: toWireKeys(outcome, { listsKeys: true }) };
}

/**
 * Adds `rpc_dropped_records` only if it is non-zero, so the statistics normally match HashiCorp
 * Serf's.
 */
function withDropCount(
  stats: ReturnType<Backend["stats"]>,
  droppedRecordCount: number,
): ReturnType<Backend["stats"]> {
  if (droppedRecordCount === 0) return stats;
  const agent = { ...stats["agent"], rpc_dropped_records: String(droppedRecordCount) };
  return { ...stats, agent };
}

function toOutcome(command: CommandName, answer: CommandResult): RequestOutcome {
  const error = answer.error ?? "";
  if (answer.encoded !== undefined) return { error, body: answer.encoded };
  // The table assigns each command its codec, but the compiler cannot infer the type here.
  const codec = commandCodecs[command].response as Format<unknown> | null;
  return codec === null ? { error } : { error, body: encodeValue(codec, answer.body) };
}

/**
 * Builds an error response. It includes a zero-valued body, because clients always read the body.
 */
function toFailure(command: CommandName, error: unknown): RequestOutcome {
  const codec = commandCodecs[command].response as Format<unknown> | null;
  const text = toErrorText(error);
  return codec === null || text === UNSUPPORTED_COMMAND
    ? { error: text }
    : { error: text, body: encodeValue(codec, zeroValue(codec)) };
}

/** The error text for the client. It is never empty, since that would mean success. */
export function toErrorText(error: unknown): string {
  const text = error instanceof Error ? error.message : String(error);
  return text === "" ? "unknown error" : text;
}

/** The maximum query timeout in milliseconds, which is the `setTimeout` limit of about 24 days. */
const QUERY_TIMEOUT_LIMIT_MS = 0x7fff_ffff;

/** @throws {Error} with the text for the client. Source: RPC specification §5.1, query. */
export function startQuery(backend: Backend, request: QueryRequest): RunningQuery {
  const { Name, Payload, FilterNodes, FilterTags } = request;
  return backend.query({
    name: Name,
    payload: Payload ?? undefined,
    filterNodes: FilterNodes,
    filterTags: FilterTags,
    ack: request.RequestAck,
    relayFactor: request.RelayFactor,
    timeoutMs: toQueryTimeoutMs(request.Timeout),
    // Deviation: HashiCorp Serf always waits for the deadline.
    endEarly: true,
  });
}

/** As in HashiCorp Serf, a negative timeout has expired already and does not mean the default. */
function toQueryTimeoutMs(timeoutNs: bigint): number {
  if (timeoutNs === 0n) return 0;
  const wholeMs = Number(timeoutNs / 1_000_000n);
  return Math.min(Math.max(wholeMs, 1), QUERY_TIMEOUT_LIMIT_MS);
}
