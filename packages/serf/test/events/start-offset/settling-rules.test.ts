import { expect, it } from "vitest";
import {
  judgeSettling,
  receivedAllSessions,
} from "../../../src/events/start-offset/settling-rules.ts";

it.each([
  ["adopted", true, 30_001, true],
  ["adopted", true, 30_000, false],
  ["adopted", false, 30_001, false],
  ["merged", true, 30_001, false],
  ["renamed", true, 30_001, false],
  ["nothing", true, 30_001, false],
] as const)(
  "receivedAllSessions: %s, sessions listed %s, merged %i ms ago: %s",
  (result, listsSessions, ageMs, expected) => {
    const clusters = [
      { cluster: 1, ageMs: Infinity },
      { cluster: 2, ageMs },
    ];

    expect(receivedAllSessions(result, { clusters, listsSessions })).toBe(expected);
  },
);

it.each([
  [false, false, 0, "restart"],
  [false, false, 30_001, "restart"],
  [false, true, 0, "unchanged"],
  [false, true, 30_001, "finish"],
  [true, false, 30_000, "unchanged"],
  [true, false, 30_001, "finish"],
] as const)(
  "judgeSettling: clusters known %s, sessions known %s, after %i ms: %s",
  (knewAllClusters, hasAllSessions, unsettledForMs, expected) => {
    expect(judgeSettling({ knewAllClusters, hasAllSessions, unsettledForMs })).toBe(expected);
  },
);
