import { TransmitLimitedQueue } from "@x/gossip-broadcast";
import { describe, expect, it } from "vitest";

function filledQueue(): TransmitLimitedQueue {
  const queue = new TransmitLimitedQueue({ retransmitMultiplier: 4, memberCount: () => 3 });
  queue.enqueue({ payload: Uint8Array.of(1) });
  return queue;
}

describe("TransmitLimitedQueue", () => {
  it("rejects swapped sizes", () => {
    const message = "overheadBytes (1400) and limitBytes (2) appear to be swapped";

    expect(() => filledQueue().take(1400, 2)).toThrow(message);
    expect(() => filledQueue().takeFresh({ isOverheard: false, handOuts: 1 }, 1400, 2)).toThrow(
      message,
    );
  });

  it.each([
    [3, 2],
    [3, 0],
    [255, 2],
    [300, 65],
    [300, -1],
  ])("takes nothing for a full packet: overhead %i, limit %i", (overheadBytes, limitBytes) => {
    expect(filledQueue().take(overheadBytes, limitBytes)).toEqual([]);
  });

  it("reports a missing limit, payload or member count", () => {
    expect(() => filledQueue().take(1400, undefined as never)).toThrow(
      "limitBytes must be a number, got undefined",
    );
    expect(() => filledQueue().enqueue(Uint8Array.of(1) as never)).toThrow("enqueue({ payload })");
    expect(() => new TransmitLimitedQueue({ retransmitMultiplier: 4 } as never)).toThrow(
      "memberCount must be a function",
    );
  });
});
