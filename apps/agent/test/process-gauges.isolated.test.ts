import { type Agent, Metrics } from "@x/agent";
import { afterEach, expect, it, vi } from "vitest";
import { startSampling } from "../src/process-gauges.ts";

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
});

it.each([
  ["event_time", true],
  ["query_time", true],
  ["member_time", false],
])("on Bun, a rising %s counts as activity for the garbage collection: %s", (clock, collects) => {
  const gc = vi.fn<() => void>();
  vi.useFakeTimers({ now: 0 });
  vi.stubGlobal("Bun", { gc });
  vi.stubGlobal("process", { ...process, versions: { bun: "1" } });
  vi.spyOn(process, "memoryUsage").mockReturnValue({ ...process.memoryUsage(), heapTotal: 1 });
  const stats = () => ({ event_time: "1", query_time: "1", [clock]: String(Date.now()) });
  const serf = { stats } as unknown as Agent["serf"];

  const stop = startSampling(new Metrics(() => Date.now(), "host"), serf, expect.unreachable);
  vi.advanceTimersByTime(60_000);
  stop();

  expect(gc.mock.calls.length > 0).toBe(collects);
});
