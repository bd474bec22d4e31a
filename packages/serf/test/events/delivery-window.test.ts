import { describe, expect, it } from "vitest";
import { DeliveryWindow } from "../../src/events/delivery-window.ts";

/** Creates a window in which event 1 is delivered and events 4, 9 and 10 are buffered. */
function windowWithGaps(): DeliveryWindow {
  const window = new DeliveryWindow();
  for (const number of [10, 1, 4, 9]) window.add(number);
  window.takeNext();
  return window;
}

function gapsOf(window: DeliveryWindow, before: number, limit = 9): string {
  return window
    .gaps(before, limit)
    .map(({ end, first }) => `${first}-${end}`)
    .join(" ");
}

describe("DeliveryWindow", () => {
  it("releases a sequence number only after all earlier numbers", () => {
    const window = windowWithGaps();
    expect(window.takeNext()).toBeUndefined();

    for (const number of [3, 2]) window.add(number);

    expect([1, 2, 3, 4].map(() => window.takeNext())).toEqual([2, 3, 4, undefined]);
    expect([window.next, window.end, [...window.buffered]]).toEqual([5, 11, [9, 10]]);
  });

  it("lists the gaps below a sequence number, up to a limit", () => {
    const window = windowWithGaps();

    expect(gapsOf(window, 12)).toBe("2-4 5-9 11-12");
    expect([gapsOf(window, 12, 1), gapsOf(window, 7), gapsOf(window, 11)]).toEqual([
      "2-4",
      "2-4 5-7",
      "2-4 5-9",
    ]);
  });

  it("skips a gap only up to the given number, and never skips a buffered event", () => {
    const window = windowWithGaps();

    expect([1, 3, 99, 99].map((before) => window.skipGap(before))).toEqual([0, 1, 1, 0]);
    expect(window.takeNext()).toBe(4);
  });

  it("never moves its end backwards", () => {
    const window = new DeliveryWindow(5);

    window.extendTo(3);

    expect([window.next, window.end]).toEqual([5, 5]);
  });
});
