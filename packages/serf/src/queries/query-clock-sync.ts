/**
 * Advances the cluster's query clock to the local Lamport time by gossiping a no-op query.
 *
 * For replay protection, a member rejects queries that are older than its deduplication window or
 * its snapshot. When a member or cluster with a higher clock joins, a push/pull advances only one
 * peer's clock. Without this broadcast, members with the higher clock would reject queries from the
 * remaining members for a push/pull interval or more.
 *
 * The alternative would be for a member to lower the Lamport time from its snapshot when it joins a
 * cluster with a lower clock. That would be unsafe, because a freshly started member of its old
 * cluster also has a low clock. After contact with such a member, old queries could be replayed.
 *
 * Deviation: HashiCorp Serf resets the query clock on a leave, and loses queries after a merge.
 */
import type { SerfContext } from "../serf-context.ts";
import type { PushPullStateMessage } from "../wire/message.ts";
import { encodeSerfMessage } from "../wire/message-codec.ts";
import { PING_QUERY } from "./outstanding-query.ts";
import { nanoseconds } from "./query-parameters.ts";

/** The minimum interval between broadcasts. Also used as the timeout of the no-op query. */
const SYNC_INTERVAL_MS = 5_000;

/** Detects lagging query clocks in the push/pull states of peers. */
export class QueryClockSync {
  readonly #context: SerfContext;
  #nextSyncMs = -Infinity;

  constructor(context: SerfContext) {
    this.#context = context;
  }

  /** Broadcasts the local clock if the peer lags so far that its next query would be rejected. */
  observe({ queryLamportTime, statusTimes }: PushPullStateMessage, nowMs: number): void {
    const { clocks, environment, options } = this.#context;
    // A peer that knows no other members needs no broadcast: this push/pull updates its clock.
    if ((statusTimes?.size ?? 0) < 2 || nowMs < this.#nextSyncMs) return;
    const lag = clocks.query.time - queryLamportTime;
    const isBeforeSnapshot = queryLamportTime <= (environment.recovered?.queryLamportTime ?? -1n);
    if (lag <= (isBeforeSnapshot ? 0 : options.queryBufferSlots)) return;
    this.#nextSyncMs = nowMs + SYNC_INTERVAL_MS;
    this.#broadcast();
  }

  /**
   * Spreads the local query clock by gossiping a ping query without the ack flag. In both this
   * implementation and HashiCorp Serf, such a query runs no handler and triggers no reply.
   */
  #broadcast(): void {
    const { clocks, name, queues, swim } = this.#context;
    const lamportTime = clocks.query.time;
    clocks.query.increment();
    // Use a fixed ID so that simultaneous broadcasts from several members are deduplicated.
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
