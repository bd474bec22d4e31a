/** Hooks for throttled re-rendering when the model or the clock changes. */
import { useEffect, useState } from "preact/hooks";
import type { ClusterModel } from "../model/cluster-model.ts";
import type { ClusterSource } from "../source/cluster-source.ts";

const REDRAW_MS = 120;
const CLOCK_MS = 500;

/** Re-renders the component when the model changes, at most about eight times a second. */
export function useModel(model: ClusterModel): number {
  const [revision, setRevision] = useState(model.revision);
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const stop = model.subscribe(() => {
      timer ??= setTimeout(() => {
        timer = undefined;
        setRevision(model.revision);
      }, REDRAW_MS);
    });
    setRevision(model.revision);
    return () => {
      stop();
      clearTimeout(timer);
    };
  }, [model]);
  return revision;
}

/** Returns the current time on the source's clock, and re-renders every half second. */
export function useNow(source: ClusterSource): number {
  const [nowMs, setNowMs] = useState(source.nowMs());
  useEffect(() => {
    const timer = setInterval(() => setNowMs(source.nowMs()), CLOCK_MS);
    return () => clearInterval(timer);
  }, [source]);
  // Read the clock again, so that an event since the last tick does not appear to be in the future.
  return Math.max(nowMs, source.nowMs());
}
