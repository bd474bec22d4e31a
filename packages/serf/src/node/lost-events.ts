/** Notifies the application of user events that were lost or never sent. */
import type { SwimReport } from "@x/swim";
import type { SerfReport } from "../serf-report.ts";

/** A marker delivered in place of events that a consumer missed. */
export interface SerfOverflow {
  readonly kind: "overflow";
  /** How many events are missing, at least 1. */
  readonly droppedCount: number;
  /**
   * Absent if the consumer was too slow. Otherwise, user events never reached this member: `missed`
   * means that `droppedCount` is exact, and `missed-uncounted` that it is a lower bound. More
   * values may be added.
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
 * Reports unsent events to the caller of `leave` or `close`, through `onUnsent` or a process
 * warning.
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
