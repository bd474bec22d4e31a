import { runCount } from "@x/test-support";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import {
  type FetchOutcome,
  type FetchSchedule,
  INITIAL_SCHEDULE,
  nextSchedule,
} from "../../src/node/fetch-schedule.ts";

const jitter = fc.oneof(fc.constant(0), fc.integer({ min: 1, max: 2_000 }));
const attempt = fc.record({
  /** What the fetcher learns while it waits for the attempt. */
  before: fc.array(fc.constantFrom("announcers-failed", "no-room"), { maxLength: 2 }),
  failsDuring: fc.boolean(),
  tookMs: fc.nat(30_000),
  source: fc.constantFrom("announcer", "announcer", "announcer", "local-agent", "both"),
  hasArrived: fc.constantFrom(false, false, false, true),
  jitterMs: jitter,
});

it("backs off within its limits, alternates relays, and never runs two attempts at once", async () => {
  const attempts = fc.array(attempt, { maxLength: 40, size: "max" });
  const property = fc.property(fc.nat(), jitter, attempts, (startMs, firstJitterMs, history) => {
    let [schedule, nowMs] = [INITIAL_SCHEDULE, startMs];
    /** Applies an outcome, and returns the time until the next attempt. */
    const apply = (outcome: FetchOutcome): number => {
      const before: FetchSchedule = Object.freeze(schedule);
      schedule = nextSchedule(before, outcome, nowMs);
      if (outcome.kind !== "ended") expect(schedule).toEqual({ ...before, dueMs: schedule.dueMs });
      return Math.max(0, schedule.dueMs - nowMs);
    };
    const expectAboutAMinute = (waitMs: number): void => {
      expect(waitMs).toBeGreaterThan(59_000);
      expect(waitMs).toBeLessThanOrEqual(60_000);
      expect(schedule.dueMs % 1_000).toBe(0);
    };
    const backoffsMs = [250, 500, 1_000, 2_000, 4_000];
    let [requestCount, silentCount, hasAskedAgent] = [0, 0, false];
    expect(apply({ kind: "announced", jitterMs: firstJitterMs })).toBe(firstJitterMs);

    for (const { before, failsDuring, tookMs, ...ended } of history) {
      for (const kind of before) {
        if (kind === "announcers-failed") expect(apply({ kind })).toBe(0);
        else expectAboutAMinute(apply({ kind }));
      }
      nowMs = Math.max(nowMs, schedule.dueMs);
      expect(apply({ kind: "started" })).toBe(Infinity);
      nowMs += tookMs;
      if (failsDuring) expect(apply({ kind: "announcers-failed" })).toBe(Infinity);

      const waitMs = apply({ kind: "ended", ...ended }) - ended.jitterMs;

      const isAnnouncer = ended.source !== "local-agent";
      if (ended.hasArrived) expectAboutAMinute(waitMs);
      else expect(waitMs).toBe(isAnnouncer ? (backoffsMs[requestCount] ?? 8_000) : 0);
      if (isAnnouncer) requestCount += 1;
      if (isAnnouncer) silentCount = ended.hasArrived ? 0 : silentCount + 1;
      hasAskedAgent ||= ended.source !== "announcer";
      expect(schedule).toMatchObject({
        failureCount: requestCount,
        usesRelays: silentCount % 2 === 1,
        hasQueriedLocalAgent: hasAskedAgent,
      });
    }
  });

  await fc.assert(property, { numRuns: runCount(500) });
});

it("keeps retrying every 8 s after days of failures", () => {
  const ended = { kind: "ended", source: "announcer", hasArrived: false, jitterMs: 0 } as const;

  expect(nextSchedule({ ...INITIAL_SCHEDULE, failureCount: 1e6 }, ended, 0).dueMs).toBe(8_000);
});
