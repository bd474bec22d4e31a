import { expect, it } from "vitest";
import { TransmitLimitedQueue } from "../src/index.ts";
import { BroadcastFactory } from "./support/broadcast-factory.ts";

it("countAsSent affects only the broadcast with the given key", () => {
  const factory = new BroadcastFactory();
  const queue = new TransmitLimitedQueue({ retransmitMultiplier: 3, memberCount: () => 1 });
  for (const key of ["a", "b"]) queue.enqueue(factory.rumour(key, 5, { key }));

  expect([queue.countAsSent("b"), queue.countAsSent("c")]).toEqual([true, false]);
  expect(factory.labels(queue.take(0, 5))).toEqual(["a"]);
  queue.countAsSent("b", 2);

  expect([queue.size, factory.ends]).toEqual([1, ["b transmitted"]]);
  expect(() => queue.countAsSent("a", 0)).toThrow(RangeError);
});
