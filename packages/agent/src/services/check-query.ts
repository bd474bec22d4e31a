/**
 * The query that fetches the last output of a check from the member that runs it.
 *
 * Its payload is the name of a service, and an answer is `STATE: OUTPUT`. Its name does not start
 * with `_serf_`, since HashiCorp's agent would then hide it from `serf check`. It selects members by
 * their tag and not by their names, which together may not fit into a query.
 */
import { type CheckState, type ServiceInstance, serviceTagName } from "@x/serf/services";
import type { RpcAnswer } from "../rpc/client/client-records.ts";

/** The name of the query. */
export const CHECK_QUERY = "serf.check";

/** How long the members have to answer. */
const ANSWER_TIMEOUT_MS = 2_000;
/** Each service takes one query, and other members decide how many services there are. */
const ASKED_SERVICE_LIMIT = 32;
/** How the answer of a check begins. */
export const ANSWER: RegExp = /^(?:passing|warning|critical): /;

/** A query to send. */
export interface CheckQuery {
  readonly name: string;
  readonly payload: Uint8Array;
  /** Tag → RE2 expression. */
  readonly filterTags: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
}

/** Answers until the query's deadline, or until `close`. */
export interface CheckAnswers extends AsyncIterable<RpcAnswer> {
  close(): unknown;
}

/** Sends a query, for example `(query) => client.query(query)`. */
export type AskCluster = (query: CheckQuery) => CheckAnswers | Promise<CheckAnswers>;

/**
 * Fetches the outputs of those instances whose member is alive and whose check does not pass, for at
 * most 32 services. It ends as soon as all have answered, and after two seconds otherwise.
 *
 * An output is text from another member: escape it before you show it.
 *
 * @returns no entry for an instance that was not asked or did not answer.
 * @throws what `ask` throws.
 */
export async function fetchCheckOutputs<Instance extends ServiceInstance>(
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
      timeoutMs: ANSWER_TIMEOUT_MS,
    });
    try {
      for await (const answer of answers) {
        const instance = waiting.get(answer.from);
        if (answer.kind !== "response" || instance === undefined) continue;
        const text = Buffer.from(answer.payload).toString();
        // A handler for all queries may have answered with something else.
        if (ANSWER.test(text)) outputs.set(instance, text.replace(ANSWER, ""));
        waiting.delete(answer.from);
        if (waiting.size === 0) break;
      }
    } finally {
      await answers.close();
    }
  };
  const asked = [...services].slice(0, ASKED_SERVICE_LIMIT);
  await Promise.all(asked.map(([service, waiting]) => fetchService(service, waiting)));
  return outputs;
}

/** The answer to the query, cut to whole characters within `byteLimit`. */
export function checkAnswer(state: CheckState, output: string, byteLimit: number): Uint8Array {
  const bytes = new Uint8Array(Math.max(0, byteLimit));
  const { written } = new TextEncoder().encodeInto(`${state}: ${output}`, bytes);
  return bytes.subarray(0, written);
}
