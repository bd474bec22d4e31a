/** Detects that no test is advancing a virtual clock. */
import * as timers from "node:timers";
import type { Clock } from "@x/swim/node";

/** Captured at import time, so that a test runner's fake timers have no effect. */
const { setTimeout } = timers;

/**
 * A clock that is being advanced takes a step in every turn of the event loop, except during file
 * I/O. Counting turns instead of real time makes the result independent of the machine's load.
 */
const STANDSTILL_TURNS = 100;

/** Waits for `wait`, but only for as long as the clock's time keeps passing. */
export async function whileClockRuns(clock: Clock, wait: Promise<unknown>): Promise<void> {
  let isDone = false;
  const watch = async (): Promise<void> => {
    for (let turns = 0; turns < STANDSTILL_TURNS && !isDone;) {
      const beforeMs = clock.nowMs();
      await new Promise((resolve) => setTimeout(resolve, 1));
      turns = clock.nowMs() > beforeMs || isUsingFiles() ? 0 : turns + 1;
    }
  };
  await Promise.race([wait, watch()]).finally(() => (isDone = true));
}

function isUsingFiles(): boolean {
  const resources = (process as Partial<NodeJS.Process>).getActiveResourcesInfo?.() ?? [];
  return resources.some((resource) => resource.startsWith("FSReq"));
}
