import { describe, expect, it, vi } from "vitest";
import { type FeedReader, RecordFeed, type RecordFilter } from "../../src/records/record-feed.ts";

const all: RecordFilter = () => true;

function push(feed: RecordFeed, ...names: readonly string[]): void {
  for (const name of names) feed.push({ event: "user", name, fields: { name } });
}

/**
 * Reads all available records. Returns the name of each event, and the details of each gap (a
 * notice of missed records).
 */
function read(reader: FeedReader): readonly unknown[] {
  const seen: unknown[] = [];
  for (;;) {
    const records = reader.take();
    if (records.length === 0) return seen;
    for (const { id, event, name, json } of records) {
      const { lost, reason } = JSON.parse(json) as Readonly<Record<string, unknown>>;
      seen.push(event === "gap" ? [id, lost, reason] : name);
    }
  }
}

describe("RecordFeed", () => {
  it("serves other readers if a filter or onDrop throws during an eviction", async () => {
    using warned = vi.spyOn(process, "emitWarning").mockReturnValue();
    const fail = (): never => {
      throw new Error("a bug");
    };
    const feed = new RecordFeed(1, { records: 1 });
    feed.onDrop = fail;
    const [broken, other] = [feed.read(fail, "new"), feed.read(all, "new")];

    push(feed, "evicted", "kept");

    expect(read(other)).toEqual([[1, 1, "slow-reader"], "kept"]);
    await expect(broken.next()).rejects.toThrow("a bug");
    expect(warned).toHaveBeenCalledWith(expect.stringContaining("a bug"), expect.anything());
  });

  it("delivers matching records to each reader from the time it subscribed", () => {
    const feed = new RecordFeed(1);
    push(feed, "early");
    const [everything, some] = [
      feed.read(all, "new"),
      feed.read(({ name }) => name === "b", "new"),
    ];

    push(feed, "a", "b");

    expect(read(everything)).toEqual(["a", "b"]);
    expect(read(some)).toEqual(["b"]);
  });

  it("wakes a reader that waits, and ends it when the feed is closed", async () => {
    const feed = new RecordFeed(1);
    const reader = feed.read(all, "new");

    const waiting = reader.next();
    push(feed, "a");
    expect((await waiting)?.map(({ name }) => name)).toEqual(["a"]);

    const last = reader.next();
    feed.close();
    expect(await last).toBeUndefined();
    expect(feed.readerCount).toBe(0);
  });

  it("counts only matching records in a slow reader's gap", () => {
    const feed = new RecordFeed(1, { records: 2 });
    const everything = feed.read(all, "new");
    const some = feed.read(({ name }) => name === "b", "new");

    push(feed, "b", "a", "b", "a", "a");

    expect(read(everything)).toEqual([[3, 3, "slow-reader"], "a", "a"]);
    expect(read(some)).toEqual([[3, 2, "slow-reader"]]);
  });

  it("replays missed records to a resuming reader", () => {
    const feed = new RecordFeed(100);
    push(feed, "a", "b", "c");

    expect(read(feed.read(all, 100))).toEqual(["b", "c"]);
    expect(read(feed.read(all, 102))).toEqual([]);
    expect(read(feed.read(all, 0))).toEqual(["a", "b", "c"]);
    expect(read(feed.read(all, "kept"))).toEqual(["a", "b", "c"]);
  });

  it("reports a gap to a reader that resumes too late or after a restart", () => {
    const feed = new RecordFeed(100, { records: 2 });
    push(feed, "a", "b", "c", "d");

    expect(read(feed.read(all, 100))).toEqual([[101, 1, "too-old"], "c", "d"]);
    expect(read(feed.read(all, 0))).toEqual([[101, 2, "too-old"], "c", "d"]);
    expect(read(feed.read(all, 7))).toEqual([[101, null, "gateway-restarted"], "c", "d"]);
    expect(read(feed.read(all, 900))).toEqual([[101, null, "gateway-restarted"], "c", "d"]);
  });

  it("delivers a gap of unknown size to every reader, regardless of filters", () => {
    const feed = new RecordFeed(1, { records: 2 });
    const reader = feed.read(() => false, "new");

    feed.pushGap("agent-connection-lost");
    expect(read(reader)).toEqual([[1, null, "agent-connection-lost"]]);

    feed.pushGap("agent-connection-lost");
    push(feed, "a", "b");
    expect(read(reader)).toEqual([[2, null, "slow-reader"]]);
  });

  it("enforces the size limit, but always keeps the newest record", () => {
    const feed = new RecordFeed(1, { textLength: 500 });

    push(feed, ...Array.from({ length: 100 }, (_, index) => `event-${index}`));
    expect(read(feed.read(all, "kept")).length).toBeLessThan(12);

    push(feed, "x".repeat(1_000));
    expect(read(feed.read(all, "kept"))).toEqual(["x".repeat(1_000)]);
  });
});
