import { describe, expect, it } from "vitest";
import { loggedEvent } from "../../src/events/event-log.ts";
import { BUCKET_COUNT, LISTED_MS, Run, Runs } from "../../src/events/runs.ts";
import { RUN_LIMIT } from "../../src/wire/run-codec.ts";
import { A, event } from "../support/numbered-events.ts";

/** A run that began at 100 ms. Event n came at n times 100 ms. */
function runWith(numbers: readonly number[], fields: Partial<Run> = {}, id = A): Run {
  const run = Object.assign(new Run(id, 100), { home: 1 }, fields);
  for (const number of numbers) run.events.set(number, loggedEvent(event(A, number), 100 * number));
  return run;
}

function listing(...all: readonly Run[]): Runs {
  const runs = new Runs();
  for (const run of all) runs.list(run, 100);
  return runs;
}

describe("a run", () => {
  it("knows which events wait, and since when", () => {
    const run = runWith([10, 1, 2, 9], { next: 2 });

    expect(run.waiting).toEqual([2, 9, 10]);
    expect([199, 900, 999].map((ms) => run.lastWaitingSince(ms))).toEqual([undefined, 9, 9]);
  });

  // Events 1 and 2 are forgotten, 3 and 4 delivered, 5 is missing, and 6 waits.
  it.each([
    { sinceMs: 100, begin: 1, isVague: false },
    { sinceMs: 199, begin: 3, isVague: true },
    { sinceMs: 200, begin: 3, isVague: false },
    { sinceMs: 300, begin: 4, isVague: false },
    { sinceMs: 600, begin: 5, isVague: false },
    { sinceMs: 601, begin: 7, isVague: false },
  ])("tells a newcomer where it begins, and whether that is sure: %j", ({ sinceMs, ...told }) => {
    const run = runWith([3, 4, 6], { next: 5, end: 7, lastMs: 600, unknownMs: 200 });

    expect(run.report(sinceMs, 1_000)).toMatchObject({ ...told, beganAgeMs: 900, lastAgeMs: 400 });
  });

  it("is sure of a beginning that follows a remembered event, or if it has forgotten none", () => {
    const late = { next: 5, end: 5, lastMs: 400 };

    expect(runWith([3], { ...late, next: 4, unknownMs: 900 }).report(350, 1_000).isVague).toBe(
      false,
    );
    expect(runWith([3, 4], late).report(150, 1_000).isVague).toBe(false);
  });

  it("stands for other runs only to those who get all of it", () => {
    const run = runWith([], { isVague: true });

    expect([100, 101].map((sinceMs) => run.report(sinceMs, 200).isVague)).toEqual([true, false]);
  });
});

describe("the runs of a member", () => {
  it("are no news while there are none", () => {
    expect(new Runs().changedMs).toBeLessThan(0);
  });

  it("are listed for an hour after their last event, then named as retired, with nothing to fetch", () => {
    const runs = listing(runWith([], { end: 5 }), runWith([], { home: undefined }, 0xb));
    const endMs = 100 + LISTED_MS;
    expect(runs.listed(endMs).map(({ id }) => id)).toEqual([A]);

    expect(runs.listed(endMs + 1)).toEqual([]);
    expect(runs.retiredReports(endMs + 1)).toMatchObject([{ id: A, begin: 1, gone: 5 }]);
  });

  it("are retired early at the limit, the first one first, whose events can still be fetched", () => {
    const all = Array.from({ length: RUN_LIMIT + 1 }, (_, id) => runWith([], { end: 5 }, id + 1));

    expect(listing(...all).retiredReports(100 + LISTED_MS)).toMatchObject([{ id: 1, gone: 1 }]);
  });

  it.each([
    { count: 16, first: 1, vague: [] },
    { count: 20, first: 5, vague: [5] },
  ])("name the last 16 retired ones, and say if there are more: %j", ({ count, first, vague }) => {
    const runs = new Runs();
    for (let id = 1; id <= count; id += 1) runs.retire(runWith([], {}, id));

    const reports = runs.retiredReports(100);

    expect([reports.length, reports[0]?.id]).toEqual([16, first]);
    expect(reports.filter(({ isVague }) => isVague).map(({ id }) => id)).toEqual(vague);
  });

  it("have a sum for each bucket of ids", () => {
    const sums = listing(runWith([], {}, BUCKET_COUNT + 5)).sums(0, 100);

    expect([...new Uint16Array(sums.buffer)].map(Boolean)).toEqual(
      Array.from({ length: BUCKET_COUNT }, (_, bucket) => bucket === 5),
    );
  });

  it("have sums that depend on the salt, on each end and on the whole id", () => {
    const sums = (salt: number, id: number, end: number): string =>
      listing(runWith([], { end }, id))
        .sums(salt, 100)
        .join();
    const ids = [A, A + BUCKET_COUNT, A + 2 ** 40];

    expect(new Set([sums(1, A, 2), sums(0, A, 3), ...ids.map((id) => sums(0, id, 2))]).size).toBe(
      5,
    );
  });
});
