import { expect, it } from "vitest";
import { shouldAdoptLastEvent, shouldAdoptOrigin } from "../../src/events/session-report-rules.ts";

// A peer reports that the session ends at 4, 5 or 6. In each row, the first array lists the
// reported ends for which the member adopts the peer's details of the last event. The second array
// lists those for which it adopts the session's origin.
it.each([
  ["active", true, [6], []],
  ["active", false, [5, 6], [4, 5, 6]],
  ["retired", true, [6], [6]],
  ["retired", false, [4, 5, 6], [4, 5, 6]],
  ["never-active", true, [4, 5, 6], [4, 5, 6]],
  ["never-active", false, [4, 5, 6], [4, 5, 6]],
] as const)(
  "applies a report to a session that ends at 5: %s, reportable %s",
  (status, isReportable, lastEvent, origin) => {
    const known = { status, isReportable, end: 5 };

    expect([4, 5, 6].filter((end) => shouldAdoptLastEvent(known, end))).toEqual(lastEvent);
    expect([4, 5, 6].filter((end) => shouldAdoptOrigin(known, end))).toEqual(origin);
  },
);
