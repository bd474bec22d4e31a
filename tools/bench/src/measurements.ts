/** The measurements of the suites that `main.ts` runs. */
import { detectionMeasurements } from "./measure/detection.ts";
import { handlerLatency } from "./measure/handler-latency.ts";
import { join } from "./measure/join.ts";
import { leave } from "./measure/leave.ts";
import type { Measurement } from "./measure/measurement.ts";
import { memberCalls } from "./measure/members-rpc.ts";
import { restart } from "./measure/restart.ts";
import { randomTraffic, runningCost } from "./measure/running-cost.ts";
import { spread, spreadOf100 } from "./measure/dissemination-latency.ts";
import { memory, start } from "./measure/startup.ts";
import { eventDelivery } from "./measure/event-delivery.ts";

const clusterMeasurements: readonly Measurement[] = [
  spread,
  eventDelivery,
  join,
  restart,
  memberCalls,
  randomTraffic,
  spreadOf100,
];

/** Each suite's measurements, in the order in which they run. */
export const suites: Readonly<
  Record<"cluster" | "resources" | "detection" | "handlers" | "leaves", readonly Measurement[]>
> = {
  cluster: clusterMeasurements,
  resources: [start, memory, runningCost],
  detection: detectionMeasurements,
  handlers: [handlerLatency],
  leaves: [leave],
};

/** Estimates a measurement's duration on two idle cores. */
export function secondsOf({ runs, runSeconds }: Measurement): number {
  return runs * runSeconds;
}
