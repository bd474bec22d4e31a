import { expect, it } from "vitest";
import { TransmitLimitedQueue } from "../src/index.ts";

const emptyQueue = (): TransmitLimitedQueue =>
  new TransmitLimitedQueue({ retransmitMultiplier: 4, memberCount: () => 3 });

it("enqueue explains a missing broadcast", () => {
  expect(() => emptyQueue().enqueue(undefined as never)).toThrow("has no payload");
});

it.each([0, 64])("take(256, %i) reports swapped arguments", (limitBytes) => {
  expect(() => emptyQueue().take(256, limitBytes)).toThrow("appear to be swapped");
});
