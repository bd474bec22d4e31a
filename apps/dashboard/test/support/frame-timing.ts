/** How smoothly a page draws, by its own clock and by the browser's account of its work. */
import type { Page } from "playwright-core";

export interface FrameReport {
  readonly framesPerSecond: number;
  /** Time that the page's thread had a processor, for each frame. */
  readonly workMsPerFrame: number;
  /** Part of the time that the page's thread worked: what is left over could be more frames. */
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

/** Watches the next frames while `action` happens. */
export async function watchFrames(
  page: Page,
  frameCount: number,
  action: () => void,
): Promise<FrameReport> {
  const session = await page.context().newCDPSession(page);
  // Other programs of the machine do not count.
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
