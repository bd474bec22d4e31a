/**
 * The query that asks one member what is not gossiped about one of its instances.
 *
 * Its payload is the id, or empty for the member itself. An answer is a line of JSON, and then the
 * output of the checks. Times come with the member's own clock, so they can be shifted to the reader's.
 */
import type { ServiceInstance } from "@x/serf/services";
import { DOCUMENT_TAG, type Drain } from "@x/services/internal";
import { parsedObject } from "../formats/json.ts";
import {
  type AskCluster,
  askMember,
  fetchPortTagOutputs,
} from "../rpc/client/check-output-query.ts";
import { INSTANCE_QUERY } from "../rpc/commands/service-queries.ts";

/** Members of earlier releases do not answer, so this is also how long they delay a reader. */
const RESPONSE_TIMEOUT_MS = 1_000;
/** Each instance takes one query, and other members decide how many there are. */
const QUERIED_INSTANCE_LIMIT = 64;
/** A reason is cut to this, so that the line always fits into an answer. */
const REASON_LENGTH = 100;

/**
 * What a member says of an instance. Times are Unix milliseconds on the reader's clock. Texts come
 * from another member: escape them before you show them.
 */
export interface InstanceDetails {
  /** Of the checks that do not pass. */
  readonly output?: string | undefined;
  /** Since when a check has not passed. */
  readonly sinceMs?: number | undefined;
  /** When its hold for flapping ends if it stays stable. */
  readonly heldUntilMs?: number | undefined;
  readonly drain?: Drain | undefined;
}

/** An instance of the catalogue, or of a member's port tags. */
type QueriedInstance = ServiceInstance & { readonly id?: string };

/**
 * Fetches the outputs of those instances whose member is alive and whose check does not pass: for at
 * most 32 services, and 64 instances of members with a document. It ends as soon as all have
 * answered, and after two seconds otherwise.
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
  const troubled = instances.filter(({ check }) => check !== "passing");
  const details = await fetchDetails(troubled, troubled.filter(hasDocument), ask);
  return new Map(
    [...details].flatMap(([each, { output }]) => (output === undefined ? [] : [[each, output]])),
  );
}

/** As {@link fetchCheckOutputs}, with times and drains for at most 64 instances. */
export function fetchInstanceDetails<Instance extends ServiceInstance>(
  instances: readonly Instance[],
  ask: AskCluster,
): Promise<ReadonlyMap<Instance, InstanceDetails>> {
  const notable = instances.filter((each) => each.check !== "passing" || each.state === "draining");
  // The others have their output also without a query of their own.
  const first = notable.toSorted((left, right) => +hasDocument(right) - +hasDocument(left));
  return fetchDetails(notable, first, ask);
}

/** The drain of a whole member; `undefined` if it has none, or does not answer. */
export async function fetchMemberDrain(
  member: string,
  ask: AskCluster,
): Promise<Drain | undefined> {
  return (await queryDetails(member, "", ask))?.drain;
}

/** The answer to the query, with as much of the output as fits into `byteLimit`. */
export function encodeDetailsResponse(details: InstanceDetails, byteLimit: number): Uint8Array {
  const { output, drain, ...times } = details;
  const shortDrain = drain && { ...drain, reason: drain.reason.slice(0, REASON_LENGTH) };
  const line = JSON.stringify({ nowMs: Date.now(), ...times, drain: shortDrain });
  const text = output === undefined ? line : `${line}\n${output}`;
  const bytes = new Uint8Array(Math.max(0, Math.min(byteLimit, Buffer.byteLength(text))));
  return bytes.subarray(0, new TextEncoder().encodeInto(text, bytes).written);
}

function hasDocument({ member }: ServiceInstance): boolean {
  return DOCUMENT_TAG in member.tags;
}

/** @param singles - those that are asked one by one. */
async function fetchDetails<Instance extends QueriedInstance>(
  instances: readonly Instance[],
  singles: readonly Instance[],
  ask: AskCluster,
): Promise<ReadonlyMap<Instance, InstanceDetails>> {
  const asked = singles
    .filter(({ member }) => member.status === "alive")
    .slice(0, QUERIED_INSTANCE_LIMIT);
  const [outputs, answers] = await Promise.all([
    fetchPortTagOutputs(
      instances.filter((each) => !hasDocument(each)),
      ask,
    ),
    Promise.all(
      asked.map(({ member, id, service }) => queryDetails(member.name, id ?? service, ask)),
    ),
  ]);
  const details = new Map<Instance, InstanceDetails>();
  for (const [instance, output] of outputs) details.set(instance, { output });
  for (const [index, instance] of asked.entries()) {
    const answer = answers[index];
    if (answer !== undefined) details.set(instance, { ...details.get(instance), ...answer });
  }
  return details;
}

async function queryDetails(
  member: string,
  id: string,
  ask: AskCluster,
): Promise<InstanceDetails | undefined> {
  const query = { name: INSTANCE_QUERY, payload: Buffer.from(id), timeoutMs: RESPONSE_TIMEOUT_MS };
  const answer = await askMember(member, query, ask);
  return answer && readDetails(answer.toString());
}

/** @returns `undefined` for any other text, such as that of a handler for all queries. */
function readDetails(answer: string): InstanceDetails | undefined {
  const [, line = "", output] = /^([^\n]*)(?:\n(.*))?$/s.exec(answer) ?? [];
  const said = parsedObject(line);
  if (typeof said["nowMs"] !== "number") return undefined;
  const shiftMs = Date.now() - said["nowMs"];
  const time = (value: unknown): number | undefined => {
    const timeMs = typeof value === "number" ? new Date(value + shiftMs).getTime() : Number.NaN;
    return Number.isNaN(timeMs) ? undefined : timeMs;
  };
  const text = (value: unknown): string | undefined =>
    typeof value === "string" ? value : undefined;
  const drain = Object(said["drain"]) as Readonly<Record<string, unknown>>;
  const reason = text(drain["reason"]);
  return {
    ...(output !== undefined && { output }),
    sinceMs: time(said["sinceMs"]),
    heldUntilMs: time(said["heldUntilMs"]),
    ...(reason !== undefined && {
      drain: {
        service: text(drain["service"]),
        id: text(drain["id"]),
        reason,
        account: text(drain["account"]),
        sinceMs: time(drain["sinceMs"]),
        untilMs: time(drain["untilMs"]),
      },
    }),
  };
}
