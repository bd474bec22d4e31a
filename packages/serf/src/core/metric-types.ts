/** The metrics reported to the application. They extend `metric-types.ts` in `@x/swim`. */
import type { SwimQuantity, TrafficQuantity } from "@x/swim";

/** The metrics emitted by Serf. Events count 1 each. */
export type SerfQuantity =
  | SwimQuantity
  | TrafficQuantity
  /** The size of a Serf message in bytes, sampled once per packet that carries the message. */
  | "message-received-bytes"
  | "message-sent-bytes"
  /**
   * A user event or query seen for the first time, including those sent locally. The subject is its
   * name.
   */
  | "user-event"
  | "query"
  /**
   * The number of lost events, both those reported as `events-lost` and those dropped for a slow
   * consumer.
   */
  | "events-lost"
  /** The first ack or response from a member to a local query. */
  | "query-ack"
  | "query-response"
  /** Number of waiting broadcasts, measured at each regular check of the queues. */
  | "member-news-waiting"
  | "intents-waiting"
  | "events-waiting"
  | "queries-waiting"
  /** How far a ping moved the local coordinate. */
  | "coordinate-moved-ms"
  /** The clock measured a round-trip time of zero. */
  | "coordinate-zero-rtt"
  /** Time for one write to the snapshot, which may hold several lines. */
  | "snapshot-append-ms"
  | "snapshot-compaction-ms";

/** Receives a member's metric samples. It must not throw or call the core. */
export type MeasureListener = (quantity: SerfQuantity, value: number, subject?: string) => void;
