/** Fetches what the checks say that do not pass. An output stays on its member until somebody asks. */
import { useEffect, useState } from "preact/hooks";
import { hasOutput, type InstanceView } from "../model/services.ts";
import type { ClusterSource } from "../source/cluster-source.ts";

/** Each fetch is a query to the cluster, so the pauses grow while nothing changes. */
const PAUSE_MS = { first: 300, most: 30_000, growth: 5 };

/** @returns a function that gives the output of an instance; `undefined` while it is not known. */
export function useCheckOutputs(
  source: ClusterSource,
  instances: readonly InstanceView[],
): (instance: InstanceView) => string | undefined {
  const [outputs, setOutputs] = useState<ReadonlyMap<string, ReadonlyMap<string, string>>>(
    new Map(),
  );
  const asked = instances.filter(hasOutput);
  const key = JSON.stringify(
    asked.map(({ check, member, service }) => [service, member.name, check]),
  );
  useEffect(() => {
    if (asked.length === 0) return undefined;
    const stop = new AbortController();
    const { signal } = stop;
    const fetchAll = async (): Promise<void> => {
      // One after the other, since a browser has only six connections to a server.
      for (const service of new Set(asked.map((instance) => instance.service))) {
        // The state is shown without the output, and a lost connection is shown elsewhere.
        const found = await source.checkOutputs?.(service, signal).catch(() => undefined);
        if (signal.aborted) return;
        if (found !== undefined) setOutputs((old) => new Map([...old, [service, found]]));
      }
      pauseMs = Math.min(PAUSE_MS.most, pauseMs * PAUSE_MS.growth);
      timer = setTimeout(() => void fetchAll(), pauseMs);
    };
    let pauseMs = PAUSE_MS.first;
    let timer = setTimeout(() => void fetchAll(), pauseMs);
    return () => {
      stop.abort();
      clearTimeout(timer);
    };
  }, [source, key]);
  return (instance) =>
    hasOutput(instance) ? outputs.get(instance.service)?.get(instance.member.name) : undefined;
}
