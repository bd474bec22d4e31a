/** Fetches the outputs of checks and the ages of drains. They stay on their member until somebody asks. */
import { useEffect } from "preact/hooks";
import type { ClusterModel } from "../model/cluster-model.ts";
import { hasDetails, instanceKey, type InstanceView } from "../model/services.ts";
import type { ClusterSource } from "../source/cluster-source.ts";

/** Each fetch is a query to the cluster, so the pauses grow while nothing changes. */
const PAUSE_MS = { first: 300, most: 30_000, growth: 5 };

/** Keeps the details of these instances in the model current. */
export function useInstanceDetails(
  { model, source }: { readonly model: ClusterModel; readonly source: ClusterSource },
  instances: readonly InstanceView[],
): void {
  const asked = instances.filter(hasDetails);
  // Sorted, since an output may change the order of the instances.
  const key = asked
    .map((each) => [each.service, instanceKey(each), each.state, each.reason].join())
    .toSorted()
    .join();
  useEffect(() => {
    if (asked.length === 0) return undefined;
    const stop = new AbortController();
    const { signal } = stop;
    const fetchAll = async (): Promise<void> => {
      // One after the other, since a browser has only six connections to a server.
      for (const service of new Set(asked.map((instance) => instance.service))) {
        // The state is shown without the output, and a lost connection is shown elsewhere.
        const found = await source.serviceDetails?.(service, signal).catch(() => undefined);
        if (signal.aborted) return;
        if (found !== undefined) model.detailsRead(found);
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
  }, [model, source, key]);
}
