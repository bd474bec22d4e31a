/** Orders the agent's shutdown so that queued events still reach their handler scripts. */
import type { RunningSerf } from "@x/serf/node";
import type { HandlerRunner } from "./handler-runner.ts";

/** How long shutdown waits for scripts to process their queued events. */
export const FLUSH_TIMEOUT_MS = 10_000;

/**
 * Stops the member, closes the RPC server, and gives handler scripts up to 10 s to process their
 * queued events. After a leave, scripts that are merely running get that time too. Any other stop
 * may be a restart that such a script is itself waiting for, and waiting would make the peers
 * declare the member failed.
 *
 * @param closeRpc - closes the RPC server. If there is nothing to wait for, it is called before the
 *   member stops. Otherwise it is called after the scripts have processed the events, because a
 *   script may need the RPC server.
 * @throws any error from closing the member.
 */
export async function stopAndFlushEvents(
  serf: RunningSerf,
  handlers: HandlerRunner,
  closeRpc: () => Promise<void>,
): Promise<void> {
  const deadlineMs = performance.now() + FLUSH_TIMEOUT_MS;
  const hasLeft = serf.state === "left";
  // `onUnsent` receives the user events that the member could not send before closing. They are
  // already logged elsewhere, so the callback does nothing.
  const stop = (): Promise<void> => serf.close({ onUnsent: () => undefined });
  // Stopping the member prevents new events, and flushes the events that were being coalesced.
  const stopAndFinish = async (): Promise<void> => {
    await Promise.allSettled([stop()]);
    await handlers.finish(deadlineMs, hasLeft ? "running" : "queued");
  };
  if (hasLeft || handlers.hasWaitingEvents) await stopAndFinish();
  await closeRpc();
  await stopAndFinish();
  handlers.close();
  await stop();
}
