/** Asks all members for an acknowledgement, with the query of `serf reachability`. */
import type { RpcAnswer } from "../../rpc/client/client-records.ts";
import { queryTimeoutMs } from "./member-versions.ts";

/** A query that the doctor sends to the cluster through the agent. */
interface DoctorQuery {
  readonly name: string;
  readonly payload?: Uint8Array;
  readonly ack?: boolean;
  readonly relayFactor?: number;
  readonly filterTags?: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
}

/** Sends a query, and yields responses until its deadline or until the caller stops iterating. */
export type SendDoctorQuery = (
  query: DoctorQuery,
) => AsyncIterable<RpcAnswer> & { close(): unknown };

/** The acknowledgements of a query, by member name. */
export type Acks = ReadonlyMap<string, Ack>;

/**
 * A member's ack of the ping query. If the query was sent several times, this is the fastest ack.
 */
interface Ack {
  readonly delayMs: number;
  /** Whether the ack arrived quickly enough to rule out a retransmission. */
  readonly isOnTime: boolean;
}

/** Options for `pingAll`. */
export interface PingOptions extends Pick<DoctorQuery, "relayFactor" | "filterTags"> {
  readonly timeFactor?: number;
  /** If set, `pingAll` waits only for these members, and does not retry. */
  readonly only?: readonly string[];
}

/** An internal query that every agent acknowledges without running handlers. */
export const PING_QUERY = "_serf_ping";

/**
 * How many times the ping query is sent if a member does not ack it. The retry prevents a single
 * lost packet from being reported as a problem.
 */
const ATTEMPTS = 2;
/**
 * How many times the ping query is sent if all members ack it but some acks are late. This is one
 * more than `ATTEMPTS`, to rule out a brief load spike. The extra attempt is cheap, because it ends
 * as soon as the last ack arrives instead of waiting for the timeout.
 */
const ATTEMPTS_IF_LATE = 3;
/**
 * An ack is on time if it arrives within this fraction of the query timeout. A later ack probably
 * means that the first ack was lost, and that the member resent it over TCP when the query was
 * retransmitted.
 */
const TIMELY_ACK_FRACTION = 0.4;

/** Whether the member's ack arrived on time. */
export function isOnTime(acks: Acks, name: string): boolean {
  return acks.get(name)?.isOnTime === true;
}

/**
 * Gossips a ping query and returns each member's fastest ack. Retries if acks are missing or late.
 *
 * @param names - the names of all alive members.
 */
export async function pingAll(
  sendQuery: SendDoctorQuery,
  names: readonly string[],
  { only, timeFactor = 1, ...queryOptions }: PingOptions = {},
): Promise<Acks> {
  const acks = new Map<string, Ack>();
  const awaited = only ?? names;
  const timeoutMs = queryTimeoutMs(names.length) * timeFactor;
  const attempts = only === undefined ? ATTEMPTS_IF_LATE : 1;
  for (let attempt = 0; attempt < attempts; attempt += 1) {
    const waiting = new Set(awaited.filter((name) => !isOnTime(acks, name)));
    if (waiting.size === 0) break;
    if (attempt >= ATTEMPTS && !awaited.every((name) => acks.has(name))) break;
    const startMs = performance.now();
    const query = { name: PING_QUERY, ack: true, timeoutMs, ...queryOptions };
    for await (const { kind, from } of sendQuery(query)) {
      const delayMs = performance.now() - startMs;
      if (kind !== "ack") continue;
      if (delayMs < (acks.get(from)?.delayMs ?? Infinity)) {
        acks.set(from, { delayMs, isOnTime: delayMs < timeoutMs * TIMELY_ACK_FRACTION });
      }
      waiting.delete(from);
      // Stop early, because HashiCorp Serf keeps a query open until its timeout even if all members
      // have responded.
      if (waiting.size === 0) break;
    }
  }
  return acks;
}
