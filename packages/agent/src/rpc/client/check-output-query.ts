/**
 * The `serf.check` query, which fetches the latest output of a service's health check from the
 * members that have a port tag for that service. Every release supports this query.
 *
 * The payload is the service name, and each response is `STATE: OUTPUT`. Members are selected by
 * tag, because a list of member names might exceed the query size limit.
 *
 * The query's name must not start with `_serf_`. A HashiCorp Serf agent does not pass such queries
 * on to its RPC clients, so a `serf check` process could not respond.
 *
 * To fetch the details of one member's instances, see `services/instance-details-query.ts`.
 */
import type { CheckState, ServiceInstance } from "@x/services";
import { serviceTagName } from "@x/services/internal";
import { CHECK_QUERY } from "../commands/service-queries.ts";
import type { RpcAnswer } from "./client-records.ts";

/** How long members have to respond to a query for check output. */
const RESPONSE_TIMEOUT_MS = 2_000;
/**
 * The maximum number of services whose check output is fetched in one call. Each service takes one
 * query, and peers can announce any number of services.
 */
const QUERIED_SERVICE_LIMIT = 32;
/** The timeout for a query to the local member. */
const LOCAL_TIMEOUT_MS = 1_000;
/** The prefix of a valid response. */
const RESPONSE_PATTERN = /^(?:passing|warning|critical): /;

/** A query about health checks or instances, as passed to a `SendQuery` function. */
export interface CheckQuery {
  readonly name: string;
  readonly payload: Uint8Array;
  /** Selects members by tag. Maps tag names to RE2 expressions that their values must match. */
  readonly filterTags: Readonly<Record<string, string>>;
  /** The names of the members to query. Defaults to all members. */
  readonly filterNodes?: readonly string[];
  readonly timeoutMs: number;
}

/** Yields responses until the query's deadline or until `close` is called. */
export interface CheckReplies extends AsyncIterable<RpcAnswer> {
  close(): unknown;
}

/** A function that sends a query to the cluster, for example `(query) => client.query(query)`. */
export type SendQuery = (query: CheckQuery) => CheckReplies | Promise<CheckReplies>;

/**
 * Sends a query to one member.
 *
 * @returns the payload of the response, or `undefined` if the member does not respond in time.
 */
export async function queryMember(
  member: string,
  query: Pick<CheckQuery, "name" | "payload" | "timeoutMs">,
  sendQuery: SendQuery,
): Promise<Buffer | undefined> {
  const replies = await sendQuery({ ...query, filterNodes: [member], filterTags: {} });
  try {
    for await (const reply of replies) {
      if (reply.kind === "response" && reply.from === member) return Buffer.from(reply.payload);
    }
    return undefined;
  } finally {
    await replies.close();
  }
}

/**
 * Whether some process, such as `serf check`, runs a health check for the service on the local
 * member. This is detected by sending the member a `serf.check` query.
 */
export async function isChecked(
  member: string,
  service: string,
  sendQuery: SendQuery,
): Promise<boolean> {
  const query = { name: CHECK_QUERY, payload: Buffer.from(service), timeoutMs: LOCAL_TIMEOUT_MS };
  return RESPONSE_PATTERN.test(String(await queryMember(member, query, sendQuery)));
}

/**
 * Fetches the health check output of every instance whose check is not passing and whose member is
 * alive. Sends one query per service, for at most 32 services.
 *
 * @throws any error that `sendQuery` throws.
 */
export async function fetchPortTagOutputs<Instance extends ServiceInstance>(
  instances: readonly Instance[],
  sendQuery: SendQuery,
): Promise<ReadonlyMap<Instance, string>> {
  const services = new Map<string, Map<string, Instance>>();
  for (const instance of instances) {
    const { service, member, check } = instance;
    if (check === "passing" || member.status !== "alive") continue;
    services.set(service, (services.get(service) ?? new Map()).set(member.name, instance));
  }
  const outputs = new Map<Instance, string>();
  const fetchService = async (service: string, waiting: Map<string, Instance>): Promise<void> => {
    const replies = await sendQuery({
      name: CHECK_QUERY,
      payload: Buffer.from(service),
      filterTags: { [serviceTagName(service)]: ":(warning|critical)$" },
      timeoutMs: RESPONSE_TIMEOUT_MS,
    });
    try {
      for await (const reply of replies) {
        const instance = waiting.get(reply.from);
        if (reply.kind !== "response" || instance === undefined) continue;
        const text = Buffer.from(reply.payload).toString();
        // Ignore a response that is not `STATE: OUTPUT`. It may come from an unrelated event
        // handler that responds to every query.
        if (RESPONSE_PATTERN.test(text)) outputs.set(instance, text.replace(RESPONSE_PATTERN, ""));
        waiting.delete(reply.from);
        if (waiting.size === 0) break;
      }
    } finally {
      await replies.close();
    }
  };
  const queried = [...services].slice(0, QUERIED_SERVICE_LIMIT);
  await Promise.all(queried.map(([service, waiting]) => fetchService(service, waiting)));
  return outputs;
}

/** Encodes a response, truncated to `byteLimit` at a character boundary. */
export function encodeCheckResponse(
  state: CheckState,
  output: string,
  byteLimit: number,
): Uint8Array {
  const bytes = new Uint8Array(Math.max(0, byteLimit));
  const { written } = new TextEncoder().encodeInto(`${state}: ${output}`, bytes);
  return bytes.subarray(0, written);
}
