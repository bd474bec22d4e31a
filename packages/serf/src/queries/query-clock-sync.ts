/**
 * Advances the cluster's query clock to the local Lamport time by gossiping a no-op query.
 *
 * For replay protection, a member rejects queries that are older than its deduplication window or
 * its snapshot. This is a problem when a member with a high clock joins a cluster with a low clock,
 * alone or in a cluster merge. The join's push/pull advances the clock of only one peer. Queries
 * from the other peers still carry low times, so the joining member would reject them for a
 * push/pull interval or more. The no-op query advances the clocks of those peers too.
 *
 * It would be unsafe for the joining member to accept old queries instead whenever it meets a peer
 * with a low clock. Such a peer need not belong to a different cluster: a freshly started member of
 * the same cluster also has a low clock. That cluster's old queries could then be replayed.
 *
 * Deviation: HashiCorp Serf resets the query clock on a leave, and loses queries after a merge.
 */
import type { SerfContext } from "../serf-context.ts";
import type { PushPullStateMessage } from "../wire/message.ts";
import { encodeSerfMessage } from "../wire/message-codec.ts";
import { PING_QUERY } from "./outstanding-query.ts";
import { nanoseconds } from "./query-parameters.ts";

/**
 * The minimum interval between the no-op queries that spread the local query clock. It is also the
 * timeout of those queries.
 */
const SYNC_INTERVAL_MS = 5_000;

/**
 * Checks each peer's query clock during a push/pull, and broadcasts the local clock if the peer is
 * far behind.
 */
export class QueryClockSync {
  readonly #context: SerfContext;
  #nextSyncMs = -Infinity;

  constructor(context: SerfContext) {
    this.#context = context;
  }

  /** Broadcasts the local clock if the peer lags so far that its next query would be rejected. */
  observe({ queryLamportTime, statusTimes }: PushPullStateMessage, nowMs: number): void {
    const { clocks, environment, options } = this.#context;
    // The push/pull itself advances the peer's clock. A broadcast is needed only if the peer knows
    // other members, whose clocks may be behind too.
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
