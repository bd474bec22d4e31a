/** The measurements of `npm run bench cluster`, in the order in which they run. */
import { join } from "./measure/join.ts";
import { leave } from "./measure/leave.ts";
import type { Measurement } from "./measure/measurement.ts";
import { memberCalls } from "./measure/members-rpc.ts";
import { restart } from "./measure/restart.ts";
import { runningCost } from "./measure/running-cost.ts";
import { spread, spreadOf100 } from "./measure/dissemination-latency.ts";
import { memory, start } from "./measure/startup.ts";
import { eventDelivery } from "./measure/event-delivery.ts";

export const measurements: readonly Measurement[] = [
  start,
  memory,
  spread,
  eventDelivery,
  join,
  leave,
  restart,
  memberCalls,
  runningCost,
  spreadOf100,
];

/** Estimates a measurement's duration on two idle cores. */
export function secondsOf({ runs, runSeconds }: Measurement): number {
  return runs * runSeconds;
}
