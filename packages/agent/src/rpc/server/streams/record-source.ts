/**
 * A queue of records to send to one client: an event stream, a log monitor or the results of a
 * query.
 */
export interface RecordSource {
  /** The sequence number of the command that opened the stream, repeated in every record. */
  readonly seq: bigint;
  /** The body of the next record to send, or `undefined` if the queue is empty. */
  takeRecord(nowMs: number): Uint8Array | undefined;
  readonly hasEnded: boolean;
}
