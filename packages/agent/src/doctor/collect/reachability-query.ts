/** Asks all members for an acknowledgement, with the query of `serf reachability`. */
import type { RpcAnswer } from "../../rpc/client/client-records.ts";
import { queryTimeoutMs } from "./member-versions.ts";

/** A query to the cluster. */
export interface DoctorQuery {
  readonly name: string;
  readonly payload?: Uint8Array;
  readonly ack?: boolean;
  readonly relayFactor?: number;
  readonly filterTags?: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
}

/** Sends a query. Its answers come until its deadline, or until they are no longer read. */
export type Ask = (query: DoctorQuery) => AsyncIterable<RpcAnswer> & { close(): unknown };

/** The members that acknowledged a query. */
export type Acks = ReadonlyMap<string, Ack>;

/** The first acknowledgement of a member. */
export interface Ack {
  readonly delayMs: number;
  /** It came at once, so the first packets were enough and no repetition was needed. */
  readonly isPrompt: boolean;
}

/** How to ask. */
export interface PingOptions extends Pick<DoctorQuery, "relayFactor" | "filterTags"> {
  readonly timeFactor?: number;
  /** Wait only for these members, and ask once. */
  readonly only?: readonly string[];
}

/** Every agent acknowledges it, and no script gets it. */
export const PING_QUERY = "_serf_ping";

/** A single lost packet is not a problem, so members that did not answer are asked again. */
const ATTEMPTS = 2;
/**
 * A busy moment is not a problem either. Members that answer late are asked more often, which takes
 * less time than waiting for silent ones.
 */
const ATTEMPTS_IF_LATE = 3;
/**
 * Fraction of the query's time. A later answer was probably lost at first: then our agents ask
 * again and get it over TCP.
 */
const TIMELY_ACK_FRACTION = 0.4;

/** Whether the acknowledgement of a member came at once. */
export function isPrompt(acks: Acks, name: string): boolean {
  return acks.get(name)?.isPrompt === true;
}

/** @param names - of all alive members. */
export async function pingAll(
  ask: Ask,
  names: readonly string[],
  { only, timeFactor = 1, ...question }: PingOptions = {},
): Promise<Acks> {
  const acks = new Map<string, Ack>();
  const awaited = only ?? names;
  const timeoutMs = queryTimeoutMs(names.length) * timeFactor;
  const attempts = only === undefined ? ATTEMPTS_IF_LATE : 1;
  for (let attempt = 0; attempt < attempts; attempt += 1) {
    const waiting = new Set(awaited.filter((name) => !isPrompt(acks, name)));
    if (waiting.size === 0) break;
    if (attempt >= ATTEMPTS && !awaited.every((name) => acks.has(name))) break;
    const startMs = performance.now();
    const query = { name: PING_QUERY, ack: true, timeoutMs, ...question };
    for await (const { kind, from } of ask(query)) {
      const delayMs = performance.now() - startMs;
      if (kind !== "ack") continue;
      if (delayMs < (acks.get(from)?.delayMs ?? Infinity)) {
        acks.set(from, { delayMs, isPrompt: delayMs < timeoutMs * TIMELY_ACK_FRACTION });
      }
      waiting.delete(from);
      // Agents of the reference wait until the time is over, even if all members have answered.
      if (waiting.size === 0) break;
    }
  }
  return acks;
}
