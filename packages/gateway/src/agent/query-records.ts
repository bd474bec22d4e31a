/** Streams query results as records. The final record lists the members that did not respond. */
import { type RpcAnswer, RpcError } from "@x/agent/rpc-client";
import { payloadFields } from "../records/payload-encoding.ts";
import { type FeedRecord, type RecordSource, toRecord } from "../records/record-feed.ts";
import type { ClusterAnswers } from "./cluster-agent.ts";

/** The acks and responses received so far, by member name. */
export interface QueryTally {
  readonly acks: ReadonlySet<string>;
  readonly responses: ReadonlyMap<string, ReturnType<typeof payloadFields>>;
  /** Why acks or responses may be missing, or `undefined` if none has been lost. */
  readonly errorMessage: string | undefined;
}

/** Converts a query's acks and responses to records, only as fast as the client reads them. */
export class QueryRecords implements RecordSource {
  readonly #replies: ClusterAnswers;
  readonly #iterator: AsyncIterator<RpcAnswer>;
  readonly #acks = new Set<string>();
  readonly #responses = new Map<string, ReturnType<typeof payloadFields>>();
  #nextId = 1;
  #lostCount = 0;
  #error: string | undefined;
  #isDone = false;

  constructor(replies: ClusterAnswers) {
    this.#replies = replies;
    this.#iterator = replies[Symbol.asyncIterator]();
  }

  get tally(): QueryTally {
    const overflow =
      this.#lostCount > 0 ? `the gateway dropped ${this.#lostCount} acks and responses` : undefined;
    return { acks: this.#acks, responses: this.#responses, errorMessage: this.#error ?? overflow };
  }

  /** Returns the next records, or `undefined` once the final `done` record has been returned. */
  async next(): Promise<readonly FeedRecord[] | undefined> {
    if (this.#isDone) return undefined;
    try {
      const { done, value } = await this.#iterator.next();
      if (done !== true) return [...this.#gap(), this.#replyRecord(value)];
      this.#isDone = true;
      return [...this.#gap(), this.#record("done", this.#summary())];
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      this.#isDone = true;
      this.#error = error.message;
      return [...this.#gap(), this.#record("done", { ...this.#summary(), error: error.message })];
    }
  }

  close(): void {
    this.#isDone = true;
    this.#replies.close();
  }

  #gap(): readonly FeedRecord[] {
    const lost = this.#replies.droppedCount - this.#lostCount;
    this.#lostCount += lost;
    return lost === 0 ? [] : [this.#record("gap", { lost, reason: "slow-reader" })];
  }

  #replyRecord(reply: RpcAnswer): FeedRecord {
    const { from } = reply;
    if (reply.kind === "ack") {
      this.#acks.add(from);
      return this.#record("ack", { from });
    }
    const payload = payloadFields(reply.payload);
    this.#responses.set(from, payload);
    return this.#record("response", { from, ...payload });
  }

  #summary(): Readonly<Record<string, unknown>> {
    const withoutResponse = this.#replies.asked.filter((name) => !this.#responses.has(name));
    return {
      acks: this.#acks.size,
      responses: this.#responses.size,
      unanswered: withoutResponse.filter((name) => !this.#acks.has(name)),
      withoutResponse,
    };
  }

  #record(event: string, fields: Readonly<Record<string, unknown>>): FeedRecord {
    const id = this.#nextId;
    this.#nextId += 1;
    return toRecord(id, { event, name: "", fields });
  }
}
