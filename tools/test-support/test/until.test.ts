import { expect, it } from "vitest";
import { until } from "../src/index.ts";

it("returns when the condition holds", async () => {
  let pollCount = 0;

  await until(async () => (pollCount += 1) === 3);

  expect(pollCount).toBe(3);
});

it("includes the description or the condition's source in the timeout error", async () => {
  const isJoined = false;

  await expect(until("the join", () => isJoined, 5)).rejects.toThrow("not within 5 ms: the join");
  await expect(until(() => isJoined, 5)).rejects.toThrow("isJoined");
});
