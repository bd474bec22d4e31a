/**
 * The query that fetches the last output of a check from all members that have a service's port tag.
 * Every release answers it. `instance-details-query.ts` asks one member for more.
 *
 * Its payload is the name of a service, and an answer is `STATE: OUTPUT`. Its name does not start
 * with `_serf_`, since HashiCorp's agent would then hide it from `serf check`. It selects members by
 * their tag and not by their names, which together may not fit into a query.
 */
import type { CheckState, ServiceInstance } from "@x/serf/services";
import { serviceTagName } from "@x/services/internal";
import { CHECK_QUERY } from "../commands/service-queries.ts";
import type { RpcAnswer } from "./client-records.ts";

/** How long the members have to answer. */
const RESPONSE_TIMEOUT_MS = 2_000;
/** Each service takes one query, and other members decide how many services there are. */
const QUERIED_SERVICE_LIMIT = 32;
/** How long the own member has to answer. */
const LOCAL_TIMEOUT_MS = 1_000;
/** How the answer of a check begins. */
const RESPONSE_PATTERN = /^(?:passing|warning|critical): /;

/** A query to send. */
export interface CheckQuery {
  readonly name: string;
  readonly payload: Uint8Array;
  /** Tag → RE2 expression. */
  readonly filterTags: Readonly<Record<string, string>>;
  /** Names of members; absent = all. */
  readonly filterNodes?: readonly string[];
  readonly timeoutMs: number;
}

/** Answers until the query's deadline, or until `close`. */
export interface CheckAnswers extends AsyncIterable<RpcAnswer> {
  close(): unknown;
}

/** Sends a query, for example `(query) => client.query(query)`. */
export type AskCluster = (query: CheckQuery) => CheckAnswers | Promise<CheckAnswers>;

/**
 * Sends a query to one member.
 *
 * @returns `undefined` if it does not answer in time.
 */
export async function askMember(
  member: string,
  query: Pick<CheckQuery, "name" | "payload" | "timeoutMs">,
  ask: AskCluster,
): Promise<Buffer | undefined> {
  const answers = await ask({ ...query, filterNodes: [member], filterTags: {} });
  try {
    for await (const answer of answers) {
      if (answer.kind === "response" && answer.from === member) return Buffer.from(answer.payload);
    }
    return undefined;
  } finally {
    await answers.close();
  }
}

/** Whether a program on the asking agent's own member checks this service. */
export async function isChecked(
  member: string,
  service: string,
  ask: AskCluster,
): Promise<boolean> {
  const query = { name: CHECK_QUERY, payload: Buffer.from(service), timeoutMs: LOCAL_TIMEOUT_MS };
  return RESPONSE_PATTERN.test(String(await askMember(member, query, ask)));
}

/**
 * Fetches the outputs of those instances whose member is alive and whose check does not pass, with
 * one query for each of at most 32 services.
 *
 * @throws what `ask` throws.
 */
export async function fetchPortTagOutputs<Instance extends ServiceInstance>(
  instances: readonly Instance[],
  ask: AskCluster,
): Promise<ReadonlyMap<Instance, string>> {
  const services = new Map<string, Map<string, Instance>>();
  for (const instance of instances) {
    const { service, member, check } = instance;
    if (check === "passing" || member.status !== "alive") continue;
    services.set(service, (services.get(service) ?? new Map()).set(member.name, instance));
  }
  const outputs = new Map<Instance, string>();
  const fetchService = async (service: string, waiting: Map<string, Instance>): Promise<void> => {
    const answers = await ask({
      name: CHECK_QUERY,
      payload: Buffer.from(service),
      filterTags: { [serviceTagName(service)]: ":(warning|critical)$" },
      timeoutMs: RESPONSE_TIMEOUT_MS,
    });
    try {
      for await (const answer of answers) {
        const instance = waiting.get(answer.from);
        if (answer.kind !== "response" || instance === undefined) continue;
        const text = Buffer.from(answer.payload).toString();
        // A handler for all queries may have answered with something else.
        if (RESPONSE_PATTERN.test(text)) outputs.set(instance, text.replace(RESPONSE_PATTERN, ""));
        waiting.delete(answer.from);
        if (waiting.size === 0) break;
      }
    } finally {
      await answers.close();
    }
  };
  const asked = [...services].slice(0, QUERIED_SERVICE_LIMIT);
  await Promise.all(asked.map(([service, waiting]) => fetchService(service, waiting)));
  return outputs;
}

/** The answer to the query, cut to whole characters within `byteLimit`. */
export function encodeCheckResponse(
  state: CheckState,
  output: string,
  byteLimit: number,
): Uint8Array {
  const bytes = new Uint8Array(Math.max(0, byteLimit));
  const { written } = new TextEncoder().encodeInto(`${state}: ${output}`, bytes);
  return bytes.subarray(0, written);
}
