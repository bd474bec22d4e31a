import { expect, it } from "vitest";
import { TransmitLimitedQueue } from "../src/index.ts";
import { BroadcastFactory } from "./support/broadcast-factory.ts";

it("countAsSent counts the rumour of a key, and not another one of the same length", () => {
  const mill = new BroadcastFactory();
  const queue = new TransmitLimitedQueue({ retransmitMultiplier: 3, memberCount: () => 1 });
  for (const key of ["a", "b"]) queue.enqueue(mill.rumour(key, 5, { key }));

  expect([queue.countAsSent("b"), queue.countAsSent("c")]).toEqual([true, false]);
  expect(mill.labels(queue.take(0, 5))).toEqual(["a"]);
  queue.countAsSent("b", 2);

  expect([queue.size, mill.ends]).toEqual([1, ["b transmitted"]]);
  expect(() => queue.countAsSent("a", 0)).toThrow(RangeError);
});
