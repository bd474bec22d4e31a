/** Streams the results of a query that was sent through a remote agent. */
import type { RpcAnswer, RpcClient, Subscription } from "@x/agent/rpc-client";
import type { ClusterAnswers } from "../cluster-agent.ts";

/** The acks and responses to a query. Closes the query's RPC connection when iteration ends. */
export class RemoteReplies implements ClusterAnswers {
  readonly asked: readonly string[];
  readonly #replies: Subscription<RpcAnswer>;
  readonly #client: RpcClient;

  constructor(asked: readonly string[], replies: Subscription<RpcAnswer>, client: RpcClient) {
    this.asked = asked;
    this.#replies = replies;
    this.#client = client;
  }

  get droppedCount(): number {
    return this.#replies.droppedCount;
  }

  async *[Symbol.asyncIterator](): AsyncIterator<RpcAnswer, undefined> {
    try {
      yield* this.#replies;
    } finally {
      this.close();
    }
  }

  close(): void {
    void this.#client.close();
  }
}
