/** Shows a relative time, such as "3 min ago", with the exact time in a tooltip. */
import type { ComponentChild } from "preact";
import { useContext } from "preact/hooks";
import { agoText, clockText, timeOrDateText } from "../model/format-time.ts";
import { StaleWarning } from "./drawer.tsx";

/**
 * Whether the page is connected. If not, it shows times instead of ages, because an age that counts
 * on claims that the state still holds.
 */
export function useIsLive(): boolean {
  return useContext(StaleWarning) === undefined;
}

export function TimeAgo({
  atMs,
  nowMs,
}: {
  readonly atMs: number;
  readonly nowMs: number;
}): ComponentChild {
  const format = useIsLive() ? agoText : timeOrDateText;
  return (
    <time dateTime={new Date(atMs).toISOString()} title={clockText(atMs)}>
      {format(atMs, nowMs)}
    </time>
  );
}
