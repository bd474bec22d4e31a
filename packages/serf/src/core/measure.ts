/**
 * Measured numbers for the metrics of the surrounding program.
 *
 * Read first: `measure.ts` of the membership layer.
 */
import type { SwimQuantity, TrafficQuantity } from "@x/swim";

/** What a number measures. Events count 1 each. */
export type SerfQuantity =
  | SwimQuantity
  | TrafficQuantity
  /** Size of a message of this layer, for each packet that carried it. */
  | "message-received-bytes"
  | "message-sent-bytes"
  /** A user event or query that is new here, including own ones. The subject is its name. */
  | "user-event"
  | "query"
  /** How many events are lost: those of the report `events-lost`, and those dropped for a slow reader. */
  | "events-lost"
  /** An ack or an answer to an own query, the first from its member. */
  | "query-ack"
  | "query-response"
  /** Number of waiting broadcasts, measured at each regular check of the queues. */
  | "member-news-waiting"
  | "intents-waiting"
  | "events-waiting"
  | "queries-waiting"
  /** How far a ping has moved the own coordinate. */
  | "coordinate-moved-ms"
  /** The clock measured a round-trip time of zero. */
  | "coordinate-zero-rtt"
  /** Time for one write to the snapshot, which may hold several lines. */
  | "snapshot-append-ms"
  | "snapshot-compaction-ms";

/** Receives the numbers that a member measures. It must not throw or call the core. */
export type MeasureListener = (quantity: SerfQuantity, value: number, subject?: string) => void;
