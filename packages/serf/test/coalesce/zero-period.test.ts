import { expect, it } from "vitest";
import { SerfParts } from "../support/serf-parts.ts";

it.each([
  [0, 0],
  [0, 100],
  [100, 0],
])("periods of %i and %i disable coalescing", (coalescePeriodMs, quiescentPeriodMs) => {
  const periods = { coalescePeriodMs, quiescentPeriodMs };
  const parts = new SerfParts({ options: { memberCoalesce: periods, userCoalesce: periods } });

  expect(parts.joined("bar").story()).toContain("member-join bar");
});
