/** Copies what an agent sends over a connection into a feed. */
import { RpcError, type Subscription } from "@x/agent/rpc-client";
import type { RecordBody, RecordFeed } from "../records/record-feed.ts";

/** Resolves when the stream ends or its connection is lost. For dropped items it adds a gap. */
export async function copyStream<Item>(
  stream: Subscription<Item>,
  feed: RecordFeed,
  toBody: (item: Item) => RecordBody,
): Promise<void> {
  let droppedCount = 0;
  try {
    for await (const item of stream) {
      feed.push(toBody(item));
      if (stream.droppedCount > droppedCount) feed.pushGap("slow-reader");
      droppedCount = stream.droppedCount;
    }
  } catch (error) {
    // The connection is lost. Its link opens another one, and adds the gap for the readers.
    if (!(error instanceof RpcError)) throw error;
  }
}
