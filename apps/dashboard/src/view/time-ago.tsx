/** A time relative to now, such as "3 min ago". The exact time is in the tooltip and in copies. */
import type { ComponentChild } from "preact";
import { agoText, clockText } from "../model/format-time.ts";

export function TimeAgo({
  atMs,
  nowMs,
}: {
  readonly atMs: number;
  readonly nowMs: number;
}): ComponentChild {
  return (
    <time dateTime={new Date(atMs).toISOString()} title={clockText(atMs)}>
      {agoText(atMs, nowMs)}
    </time>
  );
}
