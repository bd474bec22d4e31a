/**
 * Brings a cluster's query clock up to that of this member, with one gossiped no-op query.
 *
 * Replay protection makes a member reject queries that are older than its deduplication window or its snapshot. A
 * push/pull advances only the partner's clock. So when a member or cluster with a later clock joins, members that
 * have caught up would reject the queries of all others for a push/pull interval or more.
 *
 * Lowering the saved time for a younger cluster is not safe: a freshly started member of the old cluster looks the
 * same, and recorded queries could then be replayed.
 *
 * Deviation: HashiCorp Serf resets the query clock on a leave, and loses queries after a merge.
 */
import type { SerfContext } from "../serf-context.ts";
import type { PushPullStateMessage } from "../wire/message.ts";
import { encodeSerfMessage } from "../wire/message-codec.ts";
import { PING_QUERY } from "./outstanding-query.ts";
import { nanoseconds } from "./query-parameters.ts";

/** The minimum time between two broadcasts, and their timeout. */
const SYNC_INTERVAL_MS = 5_000;

/** Watches the query clock in push/pull states. */
export class QueryClockSync {
  readonly #context: SerfContext;
  #nextSyncMs = -Infinity;

  constructor(context: SerfContext) {
    this.#context = context;
  }

  /** Broadcasts the clock if this member would reject the next query of the state's cluster. */
  observe({ queryLamportTime, statusTimes }: PushPullStateMessage, nowMs: number): void {
    const { clocks, environment, options } = this.#context;
    // A partner that is alone learns the time from the exchange itself.
    if ((statusTimes?.size ?? 0) < 2 || nowMs < this.#nextSyncMs) return;
    const lag = clocks.query.time - queryLamportTime;
    const isBeforeSnapshot = queryLamportTime <= (environment.recovered?.queryLamportTime ?? -1n);
    if (lag <= (isBeforeSnapshot ? 0 : options.queryBufferSlots)) return;
    this.#nextSyncMs = nowMs + SYNC_INTERVAL_MS;
    this.#broadcast();
  }

  /** Without the ack flag, a ping runs no handler and gets no reply, in HashiCorp Serf too. */
  #broadcast(): void {
    const { clocks, name, queues, swim } = this.#context;
    const lamportTime = clocks.query.time;
    clocks.query.increment();
    // The fixed ID makes simultaneous broadcasts of several members duplicates of each other.
    const id = 0;
    const encoded = encodeSerfMessage({
      kind: "query",
      lamportTime,
      id,
      address: swim.localMember.addressBytes,
      port: swim.localMember.endpoint.port,
      sourceNode: name,
      filters: undefined,
      flags: 0,
      relayFactor: 0,
      timeoutNs: nanoseconds(SYNC_INTERVAL_MS),
      name: PING_QUERY,
      payload: undefined,
    });
    queues.queueLocal("query", encoded, `${lamportTime}:${id}`);
  }
}
