/**
 * The waiting messages of one connection. Responses are sent first, then one record of each stream
 * in turn.
 *
 * Records are encoded only when they are taken. So a slow reader needs memory only for references
 * to events.
 */
import { recordCodecs } from "../../commands/command.ts";
import { joinFrames } from "../../codec/frame-codec.ts";
import { encodeValue } from "../../codec/rpc-values.ts";
import type { RecordSource } from "./record-source.ts";

interface OpenStream {
  readonly source: RecordSource;
  /** The header for each of its records. It is always the same. */
  readonly header: Uint8Array;
}

export class ConnectionOutbox {
  #replies: Uint8Array[] = [];
  #replyBytes = 0;
  #streams: OpenStream[] = [];
  #turn = 0;

  /** Bytes of the responses that were not taken yet. */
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
    this.#streams = this.#streams.filter((speaker) => speaker.source !== source);
  }

  removeAllSources(): void {
    this.#streams = [];
  }

  /** The next header together with its body, since nothing may come between them. */
  takeFrame(nowMs: number): Uint8Array | undefined {
    const reply = this.#replies.shift();
    if (reply !== undefined) {
      this.#replyBytes -= reply.length;
      return reply;
    }
    for (let tries = this.#streams.length; tries > 0; tries -= 1) {
      this.#turn = (this.#turn + 1) % this.#streams.length;
      const speaker = this.#streams[this.#turn];
      const record = speaker?.source.takeRecord(nowMs);
      if (speaker === undefined || record === undefined) continue;
      if (speaker.source.hasEnded) this.removeSource(speaker.source);
      return joinFrames([speaker.header, record]);
    }
    return undefined;
  }
}
