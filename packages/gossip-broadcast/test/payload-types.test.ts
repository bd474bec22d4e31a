import { TransmitLimitedQueue } from "@x/gossip-broadcast";
import { describe, expect, it } from "vitest";

function queueWith(...payloads: readonly unknown[]): TransmitLimitedQueue {
  const options = { retransmitMultiplier: 4, memberCount: () => 3, maxPayloadBytes: 4 };
  const queue = new TransmitLimitedQueue(options);
  for (const payload of payloads) queue.enqueue({ payload: payload as Uint8Array });
  return queue;
}

describe("a payload", () => {
  const { buffer } = Uint8Array.of(1, 2, 3, 4);

  it.each([
    ["an ArrayBuffer", buffer, [1, 2, 3, 4]],
    ["a SharedArrayBuffer", new SharedArrayBuffer(2), [0, 0]],
    ["a DataView", new DataView(buffer, 1, 2), [2, 3]],
  ])("is sent as bytes if it is %s", (_, payload, bytes) => {
    const fresh = { isOverheard: false, handOuts: 1 };

    expect(queueWith(payload).take(2, 1400)).toEqual([Uint8Array.from(bytes)]);
    expect(queueWith(payload).takeFresh(fresh, 2, 1400)).toEqual([Uint8Array.from(bytes)]);
    expect(queueWith(payload).take(2, 1 + bytes.length)).toEqual([]);
  });

  it("is measured in bytes, not in elements", () => {
    expect(queueWith(new ArrayBuffer(5), new Uint16Array(3)).size).toBe(0);
  });

  it.each([Buffer.of(1), "text", [1, 2], Uint16Array.of(1), { length: 1, byteLength: () => 1 }])(
    "is returned as is: %s",
    (payload) => {
      expect(queueWith(payload).take(2, 1400)[0]).toBe(payload);
    },
  );

  it.each([{ door: "shut" }, 7, new Blob(["x"])])(
    "is rejected without an exception if it has no size: %s",
    (payload) => {
      const queue = queueWith(Uint8Array.of(1));
      const reasons: string[] = [];

      queue.enqueue({ payload: payload as never, finished: (reason) => reasons.push(reason) });

      expect([reasons, queue.size]).toEqual([["too-large"], 1]);
    },
  );
});

describe("a numeric string", () => {
  it("counts as a number in the overhead and the member count", () => {
    const memberCount = (): number => "3" as never;
    const queue = new TransmitLimitedQueue({ retransmitMultiplier: 2, memberCount });
    for (const byte of [1, 2]) queue.enqueue({ payload: Uint8Array.of(byte) });

    expect(queue.takeFresh({ isOverheard: false, handOuts: 1 }, "2" as never, 6)).toHaveLength(2);
    expect(queue.take("2" as never, 6)).toHaveLength(2);
    expect(queue.size).toBe(0);
  });
});
