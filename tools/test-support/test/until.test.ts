import { expect, it } from "vitest";
import { until } from "../src/index.mjs";

it("returns when the condition holds", async () => {
  let lookCount = 0;

  await until(async () => (lookCount += 1) === 3);

  expect(lookCount).toBe(3);
});

it("names what it has waited for, or else quotes the condition", async () => {
  const isJoined = false;

  await expect(until("the join", () => isJoined, 5)).rejects.toThrow("not within 5 ms: the join");
  await expect(until(() => isJoined, 5)).rejects.toThrow("isJoined");
});
