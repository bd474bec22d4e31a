/** Reads a `RecordFeed` for a client that polls instead of holding a stream. */
import type { RecordFeed } from "./record-feed.ts";

interface PolledRecords {
  /** The ID to pass to the next poll. */
  readonly lastId: number;
  readonly records: readonly unknown[];
}

/**
 * Returns the records after `lastId` without waiting, preceded by a gap record if some have been
 * evicted. Without `lastId`, returns all records that are still stored.
 */
export function pollFeed(feed: RecordFeed, lastId: number | undefined): PolledRecords {
  const reader = feed.read(() => true, lastId ?? "kept");
  const records: unknown[] = [];
  try {
    while (reader.caughtUpId === undefined) {
      for (const { json } of reader.take()) records.push(JSON.parse(json));
    }
    return { lastId: feed.nextId - 1, records };
  } finally {
    reader.close();
  }
}
