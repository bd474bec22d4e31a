/**
 * Polls the service list with exponential backoff. Each member event resets the backoff.
 *
 * Fetching the list only once after each event would miss changes. The list can change again
 * shortly afterwards, without another event, when a member's service document arrives or a
 * connection test finishes.
 */
import type { ServiceJson } from "@x/serf/services";
import { sleep } from "./sleep.ts";

const PAUSE_MS = { first: 200, growth: 3, most: 30_000, inDoubt: 5_000 };
/** Extra delay per instance, so that large lists are polled less often. */
const PAUSE_PER_INSTANCE_MS = 0.2;

/**
 * Polls the service list until `signal` aborts. Returns a function that resets the backoff, which
 * should be called after each member event.
 */
export function followServices(
  read: () => Promise<readonly ServiceJson[]>,
  onList: (services: readonly ServiceJson[]) => void,
  signal: AbortSignal,
): () => void {
  const { first, growth, most, inDoubt } = PAUSE_MS;
  let wakeUp = new AbortController();
  const follow = async (): Promise<void> => {
    let pauseMs = first;
    while (!signal.aborted) {
      pauseMs = wakeUp.signal.aborted ? first * growth : Math.min(most, pauseMs * growth);
      wakeUp = new AbortController();
      // Ignore connection errors here, because `HttpSource` reports them.
      const services = await read().catch(() => undefined);
      if (services !== undefined && !signal.aborted) onList(services);
      // Poll sooner after a failed request. Also poll sooner while a service is falling back to
      // unusable instances, because the fallback can end without an event.
      if (services?.some((each) => each.last_resort) ?? true) pauseMs = Math.min(pauseMs, inDoubt);
      const instanceCount = services?.reduce((sum, { total }) => sum + total, 0) ?? 0;
      await sleep(first + instanceCount * PAUSE_PER_INSTANCE_MS, signal);
      await sleep(pauseMs, signal, wakeUp.signal);
    }
  };
  void follow();
  return () => wakeUp.abort();
}
