/**
 * Keeps the list of services current.
 *
 * A document or the result of a connection try comes a moment after its event, and causes none. So the
 * services are read several times after each event, with growing pauses.
 */
import type { ServiceJson } from "@x/serf/services";
import { sleep } from "./sleep.ts";

const PAUSE_MS = { first: 200, growth: 3, most: 30_000, inDoubt: 5_000 };
/** The list of a large cluster is long, so each instance adds this to the shortest pause. */
const PAUSE_PER_INSTANCE_MS = 0.2;

/** Reads the services until the signal is aborted. @returns a function to call after each event. */
export function followServices(
  read: () => Promise<readonly ServiceJson[]>,
  onList: (services: readonly ServiceJson[]) => void,
  signal: AbortSignal,
): () => void {
  const { first, growth, most, inDoubt } = PAUSE_MS;
  let news = new AbortController();
  const follow = async (): Promise<void> => {
    let pauseMs = first;
    while (!signal.aborted) {
      pauseMs = news.signal.aborted ? first * growth : Math.min(most, pauseMs * growth);
      news = new AbortController();
      // The source reports connection errors.
      const services = await read().catch(() => undefined);
      if (services !== undefined && !signal.aborted) onList(services);
      // A last resort may end without an event, and a failed request is repeated soon.
      if (services?.some((each) => each.last_resort) ?? true) pauseMs = Math.min(pauseMs, inDoubt);
      const instanceCount = services?.reduce((sum, { total }) => sum + total, 0) ?? 0;
      await sleep(first + instanceCount * PAUSE_PER_INSTANCE_MS, signal);
      await sleep(pauseMs, signal, news.signal);
    }
  };
  void follow();
  return () => news.abort();
}
