/**
 * Waits for other members, such as load balancers, to confirm that they have applied a drain. They
 * are queried with exponential backoff until all have confirmed or a timeout expires.
 *
 * Members are queried regardless of their status, because a member marked as failed may still
 * respond. A member that repeatedly acks the query but never responds is assumed not to support
 * drain confirmation.
 */
import {
  CONFIRM_QUERY,
  type ConfirmRequest,
  type ConfirmResponse,
  encodeConfirmRequest,
  parseConfirmResponse,
} from "@x/agent/internal";
import type { RpcAnswer, RpcQuery } from "@x/agent/rpc-client";
import { quoteIfNeeded } from "@x/services/internal";
import { formatNameList } from "../warnings.ts";

/** How long to wait for a member that sends neither an ack nor a response. */
const SILENCE_TIMEOUT_MS = 15_000;
/**
 * How long to wait for a responsive member to apply the drain. This is long enough for the next
 * push/pull to deliver a drain that gossip missed.
 */
const CONVERGENCE_TIMEOUT_MS = 40_000;
/**
 * The initial query timeout. It doubles after each round in which some member sends neither an ack
 * nor a response, because gossip may need more time in a large cluster.
 */
const FIRST_TIMEOUT_MS = 1_000;
const MAX_TIMEOUT_MS = 8_000;
/** The initial interval between the starts of two query rounds. It doubles after every round. */
const FIRST_ROUND_MS = 100;
const MAX_ROUND_MS = 2_000;
/**
 * After this many acks without a response, a member is assumed not to support confirmation. A
 * single ack is not enough, because the response may have been lost.
 */
const ACK_COUNT = 3;
/**
 * The maximum number of member names in one query's filter. Up to this number, our agent sends the
 * query straight to the named members instead of gossiping it.
 */
const NAMES_PER_QUERY = 8;
/**
 * The maximum combined size of a query's target names, payload and sender name. Names that do not
 * fit go into another query.
 */
const QUERY_BYTES = 800;
/**
 * The threshold for querying by tag instead of by name. If a `-confirm-tag` flag matches more than
 * this many unconfirmed members, one query with that tag filter is sent to all of them.
 */
const NAMED_LIMIT = 32;

const NO_RESPONSE = "no response from";
const SILENCE_ADVICE =
  " A load balancer may still send traffic while its agent is down. If the machine is " +
  "permanently gone, remove it from -confirm-node. If it matches -confirm-tag, have an " +
  "operator run 'serf force-leave -prune NAME'.";

/**
 * A group of members that must confirm a drain. `tag` is set if a `-confirm-tag` flag selected
 * them.
 */
export interface ConfirmerGroup {
  readonly names: readonly string[];
  readonly tag?: readonly [key: string, expression: string];
}

/** The agent and clock dependencies of `awaitConfirmations`, injected for testing. */
interface ConfirmationPorts {
  /** Sends a query. Breaking out of the iteration cancels the query. */
  readonly sendQuery: (query: RpcQuery) => AsyncIterable<RpcAnswer>;
  readonly statusOf: (name: string) => string;
  readonly nowMs: () => number;
  readonly pause: (ms: number) => Promise<void>;
}

/**
 * The outcome of waiting for members to confirm a drain.
 *
 * - `confirmed`: the members that confirmed the drain.
 * - `acknowledged`: the members that acked at least `ACK_COUNT` queries but never responded. They
 *   are assumed not to support drain confirmation.
 * - `errors`: error messages about the remaining members.
 */
export interface Confirmation {
  readonly confirmed: readonly string[];
  readonly acknowledged: readonly string[];
  readonly errors: readonly string[];
}

/** The ack count and the latest response of one member. */
interface MemberProgress {
  ackCount: number;
  response?: ConfirmResponse;
}

/** The filters of one query, and the members that are expected to respond. */
type Batch = Pick<RpcQuery, "filterNodes" | "filterTags"> & { readonly names: readonly string[] };

/**
 * Queries the members in `groups` until they confirm the drain or a timeout expires.
 *
 * @throws if a query fails.
 */
export async function awaitConfirmations(
  request: ConfirmRequest,
  groups: readonly ConfirmerGroup[],
  ports: ConfirmationPorts,
): Promise<Confirmation> {
  const { nowMs } = ports;
  const progress = new Map<string, MemberProgress>(
    groups.flatMap(({ names }) => names.map((name) => [name, { ackCount: 0 }])),
  );
  const namesWhere = (test: (each: MemberProgress) => boolean): string[] =>
    [...progress].flatMap(([name, each]) => (test(each) ? name : []));
  const payload = encodeConfirmRequest(request);
  const availableBytes = QUERY_BYTES - payload.length - Buffer.byteLength(request.member);
  let startMs = nowMs();
  let timeoutMs = FIRST_TIMEOUT_MS;
  for (let roundMs = FIRST_ROUND_MS; ; roundMs = Math.min(2 * roundMs, MAX_ROUND_MS)) {
    const sentMs = nowMs();
    const query = { name: CONFIRM_QUERY, payload, ack: true, timeoutMs };
    const silentCounts = await Promise.all(
      batches(groups, new Set(namesWhere(isPending)), availableBytes).map(({ names, ...filters }) =>
        collect(ports.sendQuery({ ...query, ...filters }), names, progress),
      ),
    );
    // Do not count the time for which the agent stalled or this process was suspended.
    startMs += Math.max(0, nowMs() - sentMs - 2 * timeoutMs);
    const limitMs = namesWhere(isSilent).length > 0 ? SILENCE_TIMEOUT_MS : CONVERGENCE_TIMEOUT_MS;
    const remainingMs = startMs + limitMs - nowMs();
    if (namesWhere(isPending).length === 0 || remainingMs <= 0) break;
    if (silentCounts.some((count) => count > 0))
      timeoutMs = Math.min(2 * timeoutMs, MAX_TIMEOUT_MS);
    // Shorten the last query, so that it does not run far beyond the limit.
    timeoutMs = Math.min(timeoutMs, Math.max(FIRST_TIMEOUT_MS, Math.ceil(remainingMs)));
    const resumeMs = Math.max(nowMs(), sentMs + roundMs);
    await ports.pause(Math.max(0, resumeMs - nowMs()));
    startMs += Math.max(0, nowMs() - resumeMs);
  }
  return {
    confirmed: namesWhere(
      ({ response }) => response !== undefined && unconfirmedReason(response) === undefined,
    ),
    acknowledged: namesWhere(
      ({ response, ackCount }) => response === undefined && ackCount >= ACK_COUNT,
    ),
    errors: failureMessages(progress, ports.statusOf),
  };
}

function isPending(progress: MemberProgress): boolean {
  return pendingReason(progress) !== undefined;
}

/**
 * Returns why a member must be queried again, or `undefined` if no further query is needed. The
 * reason is the start of an error message, such as "no response from", to which the caller appends
 * member names.
 */
function pendingReason({ response, ackCount }: MemberProgress): string | undefined {
  if (response !== undefined) return unconfirmedReason(response);
  if (ackCount === 0) return NO_RESPONSE;
  return ackCount < ACK_COUNT
    ? `no confirmation and fewer than ${ACK_COUNT} acknowledgements from`
    : undefined;
}

function isSilent({ response, ackCount }: MemberProgress): boolean {
  return response === undefined && ackCount === 0;
}

/**
 * Returns why a response does not confirm the drain, or `undefined` if it does. The reason is the
 * start of an error message, such as "the drain is not applied on", to which the caller appends
 * member names.
 */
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

function batches(
  groups: readonly ConfirmerGroup[],
  pending: Set<string>,
  availableBytes: number,
): Batch[] {
  const byTag = groups.flatMap(({ tag, names: all }): Batch[] => {
    const names = all.filter((name) => pending.has(name));
    if (tag === undefined || names.length <= NAMED_LIMIT) return [];
    for (const name of names) pending.delete(name);
    return [{ names, filterTags: { [tag[0]]: `^${tag[1]}$` } }];
  });
  const lists: string[][] = [];
  for (const name of pending) {
    const last = lists.at(-1) ?? [];
    const fits =
      last.length < NAMES_PER_QUERY && Buffer.byteLength(last.join() + name) < availableBytes;
    if (last.length > 0 && fits) last.push(name);
    else lists.push([name]);
  }
  return [...byTag, ...lists.map((names) => ({ names, filterNodes: names }))];
}

/**
 * Records the acks and responses of one query, and stops early once all members have responded.
 *
 * @returns the number of members that sent neither an ack nor a response.
 */
async function collect(
  replies: AsyncIterable<RpcAnswer>,
  names: readonly string[],
  progress: ReadonlyMap<string, MemberProgress>,
): Promise<number> {
  const [waiting, silent] = [new Set(names), new Set(names)];
  for await (const record of replies) {
    const member = progress.get(record.from);
    if (member === undefined || !waiting.has(record.from)) continue;
    // A member's first reply to this query counts as its ack, because any reply shows that the
    // query arrived. Even an unrelated response from a catch-all event handler counts.
    if (silent.delete(record.from)) member.ackCount += 1;
    const response = record.kind === "response" ? parseConfirmResponse(record.payload) : undefined;
    if (response === undefined) continue;
    member.response = response;
    waiting.delete(record.from);
    if (waiting.size === 0) break;
  }
  return silent.size;
}

function failureMessages(
  progress: ReadonlyMap<string, MemberProgress>,
  statusOf: (name: string) => string,
): string[] {
  const namesByReason = new Map<string, string[]>();
  for (const [name, each] of progress) {
    const reason = pendingReason(each);
    if (reason === undefined) continue;
    const status = statusOf(name);
    if (!namesByReason.has(reason)) namesByReason.set(reason, []);
    namesByReason.get(reason)?.push(status === "alive" ? name : `${name} (${status})`);
  }
  return [...namesByReason].map(
    ([reason, names]) =>
      `${reason} ${formatNameList(names)}.${reason === NO_RESPONSE ? SILENCE_ADVICE : ""}`,
  );
}
