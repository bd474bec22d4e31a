/**
 * Asks members whether they show a drain, again and again until all do or the time is over.
 *
 * A member is asked whatever the own agent thinks of it: one that counts as failed may answer. A member
 * that has never answered, but acknowledges, runs a program that cannot say what it shows.
 */
import {
  CONFIRM_QUERY,
  type ConfirmResponse,
  type ConfirmRequest,
  encodeConfirmRequest,
  parseConfirmResponse,
} from "@x/agent/readers/internal";
import type { RpcAnswer, RpcQuery } from "@x/agent/rpc-client";
import { quoteIfNeeded } from "@x/agent/services/internal";
import { formatNameList } from "./warnings.ts";

/** A member that gives no sign for so long has not confirmed. */
const SILENCE_TIMEOUT_MS = 15_000;
/** One that answers gets longer: if gossip has missed it, the next push/pull brings the drain. */
const CONVERGENCE_TIMEOUT_MS = 40_000;
/** The time for answers. It doubles while somebody is silent, since gossip is slow in a large cluster. */
const FIRST_TIMEOUT_MS = 1_000;
const MAX_TIMEOUT_MS = 8_000;
/** From the start of one round to the next. It doubles too. */
const FIRST_ROUND_MS = 100;
const MAX_ROUND_MS = 2_000;
/** One ack without an answer may only mean that the answer was lost. */
const ACK_COUNT = 3;
/** Our agent sends a query with so many names straight to them. */
const NAMES_PER_QUERY = 8;
/** What a query has room for: its names, its question, and the name of its sender. */
const QUERY_BYTES = 800;
/** More members than this are asked by their tag, with one query. */
const NAMED_LIMIT = 32;

const NO_ANSWER = "no response from";
const SILENCE_ADVICE =
  " A load balancer may still send traffic while its agent is down. If the machine is " +
  "permanently gone, remove it from -confirm-node. If it matches -confirm-tag, have an " +
  "operator run 'serf force-leave NAME'.";

/** Members to ask, and the tag by which they were chosen. */
export interface ConfirmerGroup {
  readonly names: readonly string[];
  readonly tag?: readonly [key: string, expression: string];
}

/** The agent and the clock. */
export interface ConfirmationPorts {
  /** Leaving the loop over its answers ends the query. */
  readonly ask: (query: RpcQuery) => AsyncIterable<RpcAnswer>;
  readonly statusOf: (name: string) => string;
  readonly nowMs: () => number;
  readonly pause: (ms: number) => Promise<void>;
}

/** The names of those who count, and a sentence for each kind of those who do not. */
export interface Confirmation {
  readonly confirmed: readonly string[];
  readonly acknowledged: readonly string[];
  readonly faults: readonly string[];
}

/** What has come from one member. */
interface MemberProgress {
  ackCount: number;
  answer?: ConfirmResponse;
}

/** One query, and the members whose answers it waits for. */
type Batch = Pick<RpcQuery, "filterNodes" | "filterTags"> & { readonly names: readonly string[] };

/** @throws what `ask` or its answers throw. */
export async function awaitConfirmations(
  question: ConfirmRequest,
  groups: readonly ConfirmerGroup[],
  ports: ConfirmationPorts,
): Promise<Confirmation> {
  const { nowMs } = ports;
  const heard = new Map<string, MemberProgress>(
    groups.flatMap(({ names }) => names.map((name) => [name, { ackCount: 0 }])),
  );
  const having = (test: (each: MemberProgress) => boolean): string[] =>
    [...heard].flatMap(([name, each]) => (test(each) ? name : []));
  const payload = encodeConfirmRequest(question);
  const room = QUERY_BYTES - payload.length - Buffer.byteLength(question.member);
  const startMs = nowMs();
  let timeoutMs = FIRST_TIMEOUT_MS;
  for (let roundMs = FIRST_ROUND_MS; ; roundMs = Math.min(2 * roundMs, MAX_ROUND_MS)) {
    const askedMs = nowMs();
    const query = { name: CONFIRM_QUERY, payload, ack: true, timeoutMs };
    const silentCounts = await Promise.all(
      batches(groups, new Set(having(isPending)), room).map(({ names, ...filters }) =>
        collect(ports.ask({ ...query, ...filters }), names, heard),
      ),
    );
    const limitMs = having(isSilent).length > 0 ? SILENCE_TIMEOUT_MS : CONVERGENCE_TIMEOUT_MS;
    if (having(isPending).length === 0 || nowMs() - startMs >= limitMs) break;
    if (silentCounts.some((count) => count > 0))
      timeoutMs = Math.min(2 * timeoutMs, MAX_TIMEOUT_MS);
    await ports.pause(Math.max(0, askedMs + roundMs - nowMs()));
  }
  return {
    confirmed: having(
      ({ answer }) => answer !== undefined && unconfirmedReason(answer) === undefined,
    ),
    acknowledged: having(({ answer, ackCount }) => answer === undefined && ackCount >= ACK_COUNT),
    faults: failureMessages(heard, ports.statusOf),
  };
}

function isPending(heard: MemberProgress): boolean {
  return faultOf(heard) !== undefined;
}

/** Why a member does not count as confirmed, as the start of a sentence that ends with names. */
function faultOf({ answer, ackCount }: MemberProgress): string | undefined {
  if (answer !== undefined) return unconfirmedReason(answer);
  if (ackCount === 0) return NO_ANSWER;
  return ackCount < ACK_COUNT
    ? `no confirmation and fewer than ${ACK_COUNT} acknowledgements from`
    : undefined;
}

function isSilent({ answer, ackCount }: MemberProgress): boolean {
  return answer === undefined && ackCount === 0;
}

/** Why an answer is no confirmation, as the start of a sentence that ends with names. */
function unconfirmedReason({
  hasList,
  showsDrain,
  emptyServices,
}: ConfirmResponse): string | undefined {
  if (!hasList) return "files are not updated, because the service list is unknown on";
  if (!showsDrain) return "the drain is not applied on";
  if (emptyServices.length === 0) return undefined;
  return `no usable instance of ${emptyServices.map(quoteIfNeeded).join(", ")} is left on`;
}

function batches(groups: readonly ConfirmerGroup[], open: Set<string>, room: number): Batch[] {
  const byTag = groups.flatMap(({ tag, names: all }): Batch[] => {
    const names = all.filter((name) => open.has(name));
    if (tag === undefined || names.length <= NAMED_LIMIT) return [];
    for (const name of names) open.delete(name);
    return [{ names, filterTags: { [tag[0]]: `^${tag[1]}$` } }];
  });
  const lists: string[][] = [];
  for (const name of open) {
    const last = lists.at(-1) ?? [];
    const fits = last.length < NAMES_PER_QUERY && Buffer.byteLength(last.join() + name) < room;
    if (last.length > 0 && fits) last.push(name);
    else lists.push([name]);
  }
  return [...byTag, ...lists.map((names) => ({ names, filterNodes: names }))];
}

/** Ends as soon as all have answered. @returns how many have given no sign. */
async function collect(
  answers: AsyncIterable<RpcAnswer>,
  names: readonly string[],
  heard: ReadonlyMap<string, MemberProgress>,
): Promise<number> {
  const [waiting, silent] = [new Set(names), new Set(names)];
  for await (const record of answers) {
    const member = heard.get(record.from);
    if (member === undefined || !waiting.has(record.from)) continue;
    // An answer in another form comes from a handler for all queries, and is as good as an ack.
    if (silent.delete(record.from)) member.ackCount += 1;
    const answer = record.kind === "response" ? parseConfirmResponse(record.payload) : undefined;
    if (answer === undefined) continue;
    member.answer = answer;
    waiting.delete(record.from);
    if (waiting.size === 0) break;
  }
  return silent.size;
}

function failureMessages(
  heard: ReadonlyMap<string, MemberProgress>,
  statusOf: (name: string) => string,
): string[] {
  const namesOf = new Map<string, string[]>();
  for (const [name, each] of heard) {
    const start = faultOf(each);
    if (start === undefined) continue;
    const status = statusOf(name);
    if (!namesOf.has(start)) namesOf.set(start, []);
    namesOf.get(start)?.push(status === "alive" ? name : `${name} (${status})`);
  }
  return [...namesOf].map(
    ([start, names]) =>
      `${start} ${formatNameList(names)}.${start === NO_ANSWER ? SILENCE_ADVICE : ""}`,
  );
}
