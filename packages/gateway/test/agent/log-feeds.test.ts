import { expect, it, onTestFinished, vi } from "vitest";
import { IDLE_TIMEOUT_MS, LogFeeds } from "../../src/agent/log-feeds.ts";

it("keeps a log feed open while it is polled, and closes it afterwards", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const close = vi.fn<() => Promise<void>>(async () => {});
  const feeds = new LogFeeds(async () => ({ disconnectReason: "", close }));

  for (let count = 0; count < 4; count += 1) {
    await feeds.read("INFO");
    await vi.advanceTimersByTimeAsync(IDLE_TIMEOUT_MS / 2);
  }
  expect(close).not.toHaveBeenCalled();

  await vi.advanceTimersByTimeAsync(IDLE_TIMEOUT_MS);
  expect(close).toHaveBeenCalledOnce();
});
