/**
 * Metrics about this process, with the reference's names.
 *
 * Source: agent specification §12.
 */
import type { Metrics } from "@x/agent";
import { errnoText } from "@x/agent/internal";
import { garbageCollector, IdleGc } from "./idle-gc.ts";

/** The same interval as in the reference, for daemons that draw curves. */
const SINK_INTERVAL_MS = 1_000;
/** The length of an interval of the dump. */
const DUMP_INTERVAL_MS = 10_000;

/**
 * Measures the process as long as the agent runs: every second if a daemon receives the metrics,
 * otherwise once per interval of the dump. Waking an idle agent every second would cause a tenth of
 * its work. Unused memory is also returned to the system here.
 *
 * @param warn - called when measuring begins to fail.
 * @returns a function that stops this.
 */
export function startSampling(metrics: Metrics, warn: (text: string) => void): () => void {
  const collect = garbageCollector();
  const spareHeap = collect === undefined ? undefined : new IdleGc(collect);
  let wasMeasured = true;
  const timer = setInterval(
    () => {
      const { memory, failure } = sampleProcess(metrics);
      if (memory !== undefined) spareHeap?.observe(memory.heapTotal);
      else if (wasMeasured) warn(`Failed to collect process metrics: ${failure}`);
      wasMeasured = memory !== undefined;
    },
    metrics.hasSinks ? SINK_INTERVAL_MS : DUMP_INTERVAL_MS,
  );
  timer.unref();
  return () => clearInterval(timer);
}

/** The memory of the process, or why it is unknown. */
export interface ProcessSample {
  readonly memory?: NodeJS.MemoryUsage;
  readonly failure?: string;
}

/** Measures the process once. If that fails, the gauges keep their last values. */
export function sampleProcess(metrics: Metrics): ProcessSample {
  let memory: NodeJS.MemoryUsage;
  try {
    // This reads a file of /proc, and so needs a free file descriptor.
    memory = process.memoryUsage();
  } catch (error) {
    return { failure: errnoText(error) };
  }
  const usage = process.resourceUsage();
  metrics.gauge(["runtime", "alloc_bytes"], memory.heapUsed);
  metrics.gauge(["runtime", "sys_bytes"], memory.rss);
  metrics.gauge(["runtime", "heap_objects"], memory.heapTotal);
  metrics.gauge(["runtime", "num_goroutines"], process.getActiveResourcesInfo().length);
  metrics.gauge(["runtime", "malloc_count"], usage.minorPageFault);
  metrics.gauge(["runtime", "free_count"], 0);
  metrics.gauge(["runtime", "total_gc_pause_ns"], 0);
  metrics.gauge(["runtime", "total_gc_runs"], 0);
  return { memory };
}
