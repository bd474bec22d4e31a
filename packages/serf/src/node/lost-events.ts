/** Notifies the application of user events that were lost or never sent. */
import type { SwimReport } from "@x/swim";
import type { SerfReport } from "../serf-report.ts";

/** A marker delivered in place of events that a consumer missed. */
export interface SerfOverflow {
  readonly kind: "overflow";
  /** How many events are missing, at least 1. */
  readonly droppedCount: number;
  /**
   * Why the events are missing. More values may be added.
   *
   * - Absent: the consumer read too slowly, so its buffer overflowed.
   * - `missed`: user events never reached this member, and `droppedCount` is exact.
   * - `missed-uncounted`: user events never reached this member, and `droppedCount` is a lower
   *   bound.
   */
  readonly reason?: "missed" | "missed-uncounted";
}

/**
 * Converts a report of missed events to an `overflow` item. Returns `undefined` for other reports.
 */
export function overflowOf(report: SerfReport | SwimReport): SerfOverflow | undefined {
  if (report.kind !== "events-lost" || report.cause !== "missed") return undefined;
  const reason = report.mayBeMore === true ? "missed-uncounted" : "missed";
  return { kind: "overflow", droppedCount: report.count, reason };
}

/** Formats an overflow as a human-readable message. */
export function overflowMessage({ droppedCount, reason }: SerfOverflow): string {
  if (reason === undefined) return `${droppedCount} events were dropped`;
  const count = reason === "missed" ? droppedCount : "an unknown number of";
  return `${count} events have not reached this member`;
}

/**
 * Notifies the caller of `leave` or `close` that `count` user events may not have reached any peer.
 * Calls `onUnsent` if it is set, and otherwise emits a process warning.
 */
export function notifyUnsent(
  count: number,
  call: "leave" | "close",
  onUnsent: ((count: number) => void) | undefined,
): void {
  if (count === 0) return;
  if (onUnsent !== undefined) return onUnsent(count);
  const ending = call === "leave" ? "left" : "stopped";
  process.emitWarning(
    `this member has ${ending}, and ${count} of its events may not have reached any other member`,
    {
      code: "EVENTS_UNSENT",
      detail: `Pass \`onUnsent\` to ${call}() to handle this.`,
    },
  );
}
