/** The common interface of a connection's streams, monitor and queries. */
export interface RecordSource {
  /** The sequence number of the command that opened the stream, repeated in every record. */
  readonly seq: bigint;
  /** The body of the next record to send, or `undefined` if the queue is empty. */
  takeRecord(nowMs: number): Uint8Array | undefined;
  readonly hasEnded: boolean;
}
