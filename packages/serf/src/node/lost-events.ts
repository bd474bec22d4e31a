/** Tells a program that the network has lost user events. */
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

/** @returns the item for readers, if the report is about events that this member has missed. */
export function overflowOf(report: SerfReport | SwimReport): SerfOverflow | undefined {
  if (report.kind !== "events-lost" || report.cause !== "missed") return undefined;
  const reason = report.mayBeMore === true ? "missed-uncounted" : "missed";
  return { kind: "overflow", droppedCount: report.count, reason };
}

/** What has happened, in words. */
export function overflowMessage({ droppedCount, reason }: SerfOverflow): string {
  if (reason === undefined) return `${droppedCount} events were dropped`;
  const count = reason === "missed" ? droppedCount : "an unknown number of";
  return `${count} events have not reached this member`;
}

/** Tells the caller of `leave` or `close` how many own events may have reached nobody, unless there are none. */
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
