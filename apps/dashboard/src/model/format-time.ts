/** Formats times and numbers for the page. */

const SECOND_MS = 1_000;
const MINUTE_MS = 60 * SECOND_MS;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

/**
 * Formats a duration in a single unit (seconds, minutes, hours or days), rounding down. The result
 * is never less than "1 s".
 *
 * @example durationText(250_000); // => "4 min"
 */
export function durationText(ms: number): string {
  if (ms < SECOND_MS) return "1 s";
  if (ms < MINUTE_MS) return `${Math.floor(ms / SECOND_MS)} s`;
  if (ms < HOUR_MS) return `${Math.floor(ms / MINUTE_MS)} min`;
  if (ms < 2 * DAY_MS) return `${Math.floor(ms / HOUR_MS)} h`;
  return `${Math.floor(ms / DAY_MS)} days`;
}

/**
 * Formats how long before `nowMs` the time `atMs` was.
 *
 * @example agoText(0, 12_000); // => "12 s ago"
 */
export function agoText(atMs: number, nowMs: number): string {
  const elapsedMs = nowMs - atMs;
  return elapsedMs < 2 * SECOND_MS ? "just now" : `${durationText(elapsedMs)} ago`;
}

/** Formats a date and time in the browser's time zone, with seconds. */
export function clockText(atMs: number): string {
  const date = new Date(atMs);
  const two = (value: number): string => String(value).padStart(2, "0");
  const day = `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())}`;
  return `${day} ${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}`;
}

/** Formats the time of day, preceded by the date if that is not today. */
export function shortClockText(atMs: number, nowMs: number): string {
  const text = clockText(atMs);
  return text.slice(0, 10) === clockText(nowMs).slice(0, 10) ? text.slice(11) : text;
}

/** Formats the time of day, or only the date if that is not today. Either fits a narrow column. */
export function timeOrDateText(atMs: number, nowMs: number): string {
  return shortClockText(atMs, nowMs).slice(0, 10);
}

/**
 * Formats a count followed by a noun, which is pluralised unless the count is 1.
 *
 * @example countText(2_000, "member"); // => "2,000 members"
 */
export function countText(count: number, noun: string): string {
  return `${numberText(count)} ${noun}${count === 1 ? "" : "s"}`;
}

/** A shared formatter, because constructing a formatter costs more than formatting a number. */
const numberFormat = new Intl.NumberFormat("en-US");

export function numberText(value: number): string {
  return numberFormat.format(value);
}

/** Formats an RTT that is given in milliseconds. Values below about 0.1 ms are shown in µs. */
export function rttText(ms: number): string {
  if (ms < 0.095) return `${Math.max(1, Math.round(ms * 1_000))} µs`;
  if (ms < 9.95) return `${ms.toFixed(1)} ms`;
  return `${numberText(Math.round(ms))} ms`;
}
