import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { SharedRead } from "../../src/node/shared-read.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it("gives concurrent callers one read, and a later caller a new one", async () => {
  const shared = new SharedRead<number>(1_000);
  let count = 0;
  const read = async (): Promise<number> => ++count;

  expect(await Promise.all([shared.run(read), shared.run(read)])).toEqual([1, 1]);
  expect(await shared.run(read)).toBe(2);
});

it("passes on an error, and then reads again", async () => {
  const shared = new SharedRead<string>(1_000);

  await expect(shared.run(() => Promise.reject(new Error("EIO")))).rejects.toThrow("EIO");
  expect(await shared.run(async () => "new")).toBe("new");
});

it.each(["resolve", "reject"] as const)(
  "neither waits nor reads while a read is overdue, and recovers once that read can %s",
  async (end) => {
    const shared = new SharedRead<string>(1_000);
    const stalled = Promise.withResolvers<string>();
    const read = vi.fn<() => Promise<string>>(async () => "new");
    const first = shared.run(() => stalled.promise);

    await vi.advanceTimersByTimeAsync(1_000);

    expect([await first, await shared.run(read)]).toEqual([undefined, undefined]);
    expect(read).not.toHaveBeenCalled();
    stalled[end]("old");
    await vi.advanceTimersByTimeAsync(0);
    expect(await shared.run(read)).toBe("new");
  },
);
