/** Texts that a member stores or sends to others. */
import { decodeName, encodeName } from "@x/swim/wire/internal";

/** The longest output of a check, in bytes of UTF-8. */
export const OUTPUT_BYTES = 512;

const LONE_SURROGATES = /\p{Surrogate}/gu;

/** Whether UTF-8 can hold this text. Bytes that were no UTF-8 arrive as lone surrogates too. */
export function isWellFormed(text: string): boolean {
  return text.search(LONE_SURROGATES) < 0;
}

/** The start of a text, in whole characters. What is ill-formed in it becomes U+FFFD. */
export function truncateOutput(text: string, byteLimit: number = OUTPUT_BYTES): string {
  const limit = Math.max(0, byteLimit);
  const bytes = encodeName(text.slice(0, limit + 1).replaceAll(LONE_SURROGATES, "\u{FFFD}"));
  let end = Math.min(limit, bytes.length);
  while (((bytes[end] ?? 0) & 0xc0) === 0x80) end -= 1;
  return decodeName(bytes, 0, end);
}

/** Whether a critical check says that its instance waits on purpose, while another one is active. */
export function isStandbyOutput(output: string): boolean {
  return /^standby\b/i.test(output);
}

/** A time in the form of RFC 3339, in UTC; `undefined` if no date has it. */
export function formatTimestamp(unixMs: number | undefined): string | undefined {
  // oxlint-disable-next-line no-restricted-globals -- It formats a given time, and reads no clock.
  return unixMs === undefined ? undefined : (new Date(unixMs).toJSON() ?? undefined);
}
