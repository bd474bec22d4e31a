/** Orders the agent's shutdown so that queued events still reach their handler scripts. */
import type { RunningSerf } from "@x/serf/node";
import type { HandlerRunner } from "./handler-runner.ts";

/** How long shutdown waits for scripts to process their queued events. */
const FLUSH_TIMEOUT_MS = 10_000;

/**
 * @param closeRpc - called before the member stops, unless scripts may still need the port.
 * @throws what the member's `close` throws.
 */
export async function stopAndFlushEvents(
  serf: RunningSerf,
  handlers: HandlerRunner,
  closeRpc: () => Promise<void>,
): Promise<void> {
  const deadlineMs = performance.now() + FLUSH_TIMEOUT_MS;
  // Ignore unsent events here, because they are already logged.
  const stop = (): Promise<void> => serf.close({ onUnsent: () => undefined });
  // Stopping the member prevents new events, and flushes the events that were being coalesced.
  const stopAndFinish = async (): Promise<void> => {
    await Promise.allSettled([stop()]);
    await handlers.finish(deadlineMs);
  };
  if (handlers.hasWaitingEvents) await stopAndFinish();
  await closeRpc();
  await stopAndFinish();
  handlers.close();
  await stop();
}
