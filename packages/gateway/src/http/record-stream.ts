/** Sends records as an answer that does not end: server-sent events, or JSON lines. */
import { once } from "node:events";
import type { Writable } from "node:stream";
import type { FeedRecord } from "../records/record-feed.ts";
import type { HeldSource } from "./stream-limiter.ts";

export type StreamFormat = "events" | "lines";

/** The body of an answer that is a stream. */
export interface RecordStream extends HeldSource {
  readonly format: StreamFormat;
  /** The id that a returning reader has sent. */
  readonly lastEventId: number | undefined;
}

/** JSON lines if the client asks for them, otherwise server-sent events. */
export function streamFormat(accept: string): StreamFormat {
  return /\bapplication\/(?:x-)?(?:ndjson|jsonl?ines|jsonl)\b/i.test(accept) ? "lines" : "events";
}

const FORMATS = {
  events: {
    type: "text/event-stream",
    record: ({ id, event, json }: FeedRecord) => `id: ${id}\nevent: ${event}\ndata: ${json}\n\n`,
    // A browser stores an id without data, and tells its page nothing.
    position: (id: number) => `id: ${id}\n\n`,
    keepAlive: ":\n\n",
  },
  lines: {
    type: "application/x-ndjson",
    record: ({ json }: FeedRecord) => `${json}\n`,
    position: () => "",
    // An empty line would stop readers that parse every line. JSON allows blanks before a value.
    keepAlive: " ",
  },
} as const;

/** @param caughtUpId - the id to come back with if no record arrives. */
export function streamHeaders(
  format: StreamFormat,
  caughtUpId: number | undefined,
): Readonly<Record<string, string>> {
  return {
    "content-type": FORMATS[format].type,
    // Some proxies collect a response before they forward it.
    "x-accel-buffering": "no",
    ...(caughtUpId !== undefined && { "last-event-id": String(caughtUpId) }),
  };
}

/**
 * Takes records only as fast as the client reads them, until the source ends.
 *
 * @param keepAliveMs - the longest time without a byte, so that proxies keep the connection open.
 * @throws the reason of `gone` if the client goes while it is behind.
 */
export async function sendRecords(
  { source, release, format, lastEventId }: RecordStream,
  output: Writable,
  { gone, keepAliveMs }: { readonly gone: AbortSignal; readonly keepAliveMs: number },
): Promise<void> {
  const { record, position, keepAlive } = FORMATS[format];
  let toldId = lastEventId;
  /** Tells a reader without records, or with a filter, where it is. */
  const newPosition = (): string => {
    const id = source.caughtUpId;
    if (id === undefined || id === toldId) return "";
    toldId = id;
    return position(id);
  };
  const timer = setInterval(() => {
    if (!output.writableNeedDrain) output.write(newPosition() || keepAlive);
  }, keepAliveMs);
  try {
    output.write(newPosition());
    for (;;) {
      const records = await source.next(keepAliveMs);
      if (records === undefined || gone.aborted) return;
      if (records.length === 0) continue;
      toldId = records.at(-1)?.id;
      timer.refresh();
      if (!output.write(records.map(record).join("")))
        await once(output, "drain", { signal: gone });
    }
  } finally {
    clearInterval(timer);
    release();
  }
}
