/** Stops the member of an agent in such an order that its last events still reach their scripts. */
import type { RunningSerf } from "@x/serf/node";
import type { HandlerRunner } from "./handler-runner.ts";

/** The events that wait for a script get this long. */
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
  // The log has a line about events that were not sent.
  const stop = (): Promise<void> => serf.close({ onUnsent: () => undefined });
  // The stop ends the flow of events, and delivers those that were being coalesced.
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
