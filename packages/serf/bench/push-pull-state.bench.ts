/** Measures encoding and merging a push/pull state of 10,000 members that the receiver knows. */
import { test } from "vitest";
import { SerfParts } from "../test/support/serf-parts.ts";

const parts = new SerfParts();
for (let index = 0; index < 10_000; index += 1) parts.joined(`member-${index}`);
parts.events.length = 0;
parts.reports.length = 0;
const state = parts.pushPull.encode();

test("push/pull of 10,000 members", async ({ bench }) => {
  await bench("encode", () => {
    parts.pushPull.encode();
  }).run();

  await bench("merge", () => {
    parts.pushPull.merge(state, false, 0);
  }).run();
});
