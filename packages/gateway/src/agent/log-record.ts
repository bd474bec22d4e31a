/** Converts log lines to the records that the HTTP log stream sends. */
import type { RecordBody } from "../records/record-feed.ts";

/**
 * Creates the record for a log line. Its time is parsed from the line, because a stream starts with
 * a backlog of old lines. Agents log local time without a zone, so this machine's time zone is
 * assumed.
 */
export function logRecord(line: string): RecordBody {
  const [, day, clock] = /^(\d{4}\/\d\d\/\d\d) (\d\d:\d\d:\d\d)/.exec(line) ?? [];
  const written = new Date(`${day?.replaceAll("/", "-")}T${clock}`);
  const hasTime = !Number.isNaN(written.getTime());
  return {
    event: "log",
    name: "",
    fields: { ...(hasTime && { time: written.toISOString() }), line },
  };
}
