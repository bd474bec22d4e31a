/** Streams records to an HTTP client as server-sent events or JSON lines. */
import { once } from "node:events";
import type { Writable } from "node:stream";
import type { FeedRecord } from "../records/record-feed.ts";
import type { HeldSource } from "./stream-limiter.ts";

type StreamFormat = "events" | "lines";

/** The body of a streaming response. */
export interface RecordStream extends HeldSource {
  readonly format: StreamFormat;
  /** The `Last-Event-ID` of a reconnecting client. */
  readonly lastEventId: number | undefined;
}

/**
 * Chooses the format from the `Accept` header: JSON lines if requested, and server-sent events
 * otherwise.
 */
export function streamFormat(accept: string): StreamFormat {
  return /\bapplication\/(?:x-)?(?:ndjson|jsonl?ines|jsonl)\b/i.test(accept) ? "lines" : "events";
}

const FORMATS = {
  events: {
    type: "text/event-stream",
    record: ({ id, event, json }: FeedRecord) => `id: ${id}\nevent: ${event}\ndata: ${json}\n\n`,
    // An ID without data updates the browser's resume position but fires no event.
    position: (id: number) => `id: ${id}\n\n`,
    keepAlive: ":\n\n",
  },
  lines: {
    type: "application/x-ndjson",
    record: ({ json }: FeedRecord) => `${json}\n`,
    position: () => "",
    // The keep-alive is a space, which JSON parsers skip before the next record. A newline would
    // produce an empty line, which breaks clients that parse each line.
    keepAlive: " ",
  },
} as const;

/**
 * Returns the headers of a streaming response.
 *
 * @param caughtUpId - sent as `Last-Event-ID`, so that a client that disconnects before its first
 *   record still knows where to resume.
 */
export function streamHeaders(
  format: StreamFormat,
  caughtUpId: number | undefined,
): Readonly<Record<string, string>> {
  return {
    "content-type": FORMATS[format].type,
    // Disable response buffering in proxies.
    "x-accel-buffering": "no",
    ...(caughtUpId !== undefined && { "last-event-id": String(caughtUpId) }),
  };
}

/**
 * Sends records with backpressure until the source ends.
 *
 * @param keepAliveMs - the keep-alive interval, which stops proxies from closing an idle stream.
 * @throws if the client disconnects while the output is waiting to drain.
 */
export async function sendRecords(
  { source, release, format, lastEventId }: RecordStream,
  output: Writable,
  {
    disconnected,
    keepAliveMs,
  }: { readonly disconnected: AbortSignal; readonly keepAliveMs: number },
): Promise<void> {
  const { record, position, keepAlive } = FORMATS[format];
  let lastSentId = lastEventId;
  /**
   * Returns a message that only updates the client's last event ID, or an empty string if that ID
   * is up to date. This lets the client resume after the records that its filter excluded.
   */
  const newPosition = (): string => {
    const id = source.caughtUpId;
    if (id === undefined || id === lastSentId) return "";
    lastSentId = id;
    return position(id);
  };
  const timer = setInterval(() => {
    if (!output.writableNeedDrain) output.write(newPosition() || keepAlive);
  }, keepAliveMs);
  try {
    output.write(newPosition());
    for (;;) {
      const records = await source.next();
      if (records === undefined || disconnected.aborted) return;
      lastSentId = records.at(-1)?.id;
      timer.refresh();
      if (!output.write(records.map(record).join("")))
        await once(output, "drain", { signal: disconnected });
    }
  } finally {
    clearInterval(timer);
    release();
  }
}
