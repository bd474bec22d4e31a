/**
 * A connection's send queue. Responses have priority, and streams are served round-robin.
 *
 * Stream records are encoded only when they are dequeued, so a slow client's backlog consists of
 * references to shared events instead of encoded copies.
 */
import { recordCodecs } from "../../commands/command.ts";
import { joinFrames } from "../../codec/frame-codec.ts";
import { encodeValue } from "../../codec/rpc-values.ts";
import type { RecordSource } from "./record-source.ts";

interface OpenStream {
  readonly source: RecordSource;
  /** The encoded header, which is the same for every record of the stream. */
  readonly header: Uint8Array;
}

export class ConnectionOutbox {
  #replies: Uint8Array[] = [];
  #replyBytes = 0;
  #streams: OpenStream[] = [];
  #turn = 0;

  /** The total size of the queued responses, excluding stream records. */
  get unsentBytes(): number {
    return this.#replyBytes;
  }

  get hasReplies(): boolean {
    return this.#replies.length > 0;
  }

  addReply(seq: bigint, error: string, body?: Uint8Array): void {
    const frame = encodeValue(recordCodecs.responseHeader, { Seq: seq, Error: error }, body);
    this.#replies.push(frame);
    this.#replyBytes += frame.length;
  }

  addSource(source: RecordSource): void {
    const header = encodeValue(recordCodecs.responseHeader, { Seq: source.seq, Error: "" });
    this.#streams.push({ source, header });
  }

  removeSource(source: RecordSource): void {
    this.#streams = this.#streams.filter((stream) => stream.source !== source);
  }

  removeAllSources(): void {
    this.#streams = [];
  }

  /**
   * Dequeues the next frame. A frame is a header together with its body, because no other message
   * may be sent between the two.
   */
  takeFrame(nowMs: number): Uint8Array | undefined {
    const reply = this.#replies.shift();
    if (reply !== undefined) {
      this.#replyBytes -= reply.length;
      return reply;
    }
    for (let remaining = this.#streams.length; remaining > 0; remaining -= 1) {
      this.#turn = (this.#turn + 1) % this.#streams.length;
      const stream = this.#streams[this.#turn];
      const record = stream?.source.takeRecord(nowMs);
      if (stream === undefined || record === undefined) continue;
      if (stream.source.hasEnded) this.removeSource(stream.source);
      return joinFrames([stream.header, record]);
    }
    return undefined;
  }
}
