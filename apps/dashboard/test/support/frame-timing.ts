/** Measures a page's frame rate and main-thread CPU time. */
import type { Page } from "playwright-core";

interface FrameReport {
  readonly framesPerSecond: number;
  /** Main-thread CPU time per frame. */
  readonly workMsPerFrame: number;
  /** The fraction of the elapsed time for which the main thread was busy. */
  readonly busyShare: number;
}

const COUNT_FRAMES = `new Promise((resolve) => {
  const startMs = performance.now();
  let left = FRAMES;
  requestAnimationFrame(function tick() {
    left -= 1;
    if (left < 0) resolve(performance.now() - startMs);
    else requestAnimationFrame(tick);
  });
})`;

/** Runs `action` and measures the next `frameCount` frames. */
export async function watchFrames(
  page: Page,
  frameCount: number,
  action: () => void,
): Promise<FrameReport> {
  const session = await page.context().newCDPSession(page);
  // Measure thread CPU time, so that other processes do not affect the result.
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  const workMs = async (): Promise<number> => {
    const { metrics } = await session.send("Performance.getMetrics");
    return (metrics.find(({ name }) => name === "TaskDuration")?.value ?? 0) * 1_000;
  };
  const before = await workMs();
  const counting = page.evaluate(COUNT_FRAMES.replace("FRAMES", String(frameCount)));
  action();
  const passedMs = (await counting) as number;
  const work = (await workMs()) - before;
  await session.detach();
  return {
    framesPerSecond: (frameCount / passedMs) * 1_000,
    workMsPerFrame: work / frameCount,
    busyShare: work / passedMs,
  };
}
