/**
 * Polls the service list with exponential backoff, which is reset by each event.
 *
 * One fetch per event is not enough: service documents and connection test results arrive slightly
 * later and emit no event themselves.
 */
import type { ServiceJson } from "@x/serf/services";
import { sleep } from "./sleep.ts";

const PAUSE_MS = { first: 200, growth: 3, most: 30_000, inDoubt: 5_000 };
/** Extra delay per instance, so that large lists are polled less often. */
const PAUSE_PER_INSTANCE_MS = 0.2;

/** Polls until the signal is aborted. Returns a function to call after each event. */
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
      // Poll sooner after a failed request, or during a fallback, which can end without an event.
      if (services?.some((each) => each.last_resort) ?? true) pauseMs = Math.min(pauseMs, inDoubt);
      const instanceCount = services?.reduce((sum, { total }) => sum + total, 0) ?? 0;
      await sleep(first + instanceCount * PAUSE_PER_INSTANCE_MS, signal);
      await sleep(pauseMs, signal, wakeUp.signal);
    }
  };
  void follow();
  return () => wakeUp.abort();
}
