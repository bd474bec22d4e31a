/** The metrics reported to the application. They extend `metric-types.ts` in `@x/swim`. */
import type { SwimQuantity, TrafficQuantity } from "@x/swim";

/**
 * The names of the metrics that Serf emits. A counter, such as `query`, is emitted with the value 1
 * for each occurrence.
 */
export type SerfQuantity =
  | SwimQuantity
  | TrafficQuantity
  /**
   * The size in bytes of a Serf message that was received or sent, sampled once per packet that
   * carries the message.
   */
  | "message-received-bytes"
  | "message-sent-bytes"
  /**
   * Counts each user event or query that this member sees for the first time, including its own.
   * The sample's `subject` is the name of the event or query.
   */
  | "user-event"
  | "query"
  /**
   * The number of lost events. This includes the events in `events-lost` reports, and the events
   * that were dropped because a consumer was too slow.
   */
  | "events-lost"
  /** Counts the acks and the responses to this member's queries, excluding duplicates. */
  | "query-ack"
  | "query-response"
  /**
   * The number of queued broadcasts, sampled at each periodic queue check. `member-news-waiting` is
   * the SWIM layer's queue of membership updates.
   */
  | "member-news-waiting"
  | "intents-waiting"
  | "events-waiting"
  | "queries-waiting"
  /** How far a round-trip time sample moved the local network coordinate, in milliseconds. */
  | "coordinate-moved-ms"
  /** Counts the pings whose measured round-trip time was zero. */
  | "coordinate-zero-rtt"
  /** The duration of one append to the snapshot file. An append may contain several lines. */
  | "snapshot-append-ms"
  | "snapshot-compaction-ms";

/** Receives a member's metric samples. It must not throw or call the core. */
export type MeasureListener = (quantity: SerfQuantity, value: number, subject?: string) => void;
