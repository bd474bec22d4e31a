/** Shows a relative time, such as "3 min ago", with the exact time in a tooltip. */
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
