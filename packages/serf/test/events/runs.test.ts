import { MsgpackReader, MsgpackWriter } from "@x/swim/wire";
import { describe, expect, it } from "vitest";
import { loggedEvent } from "../../src/events/event-log.ts";
import { FETCHED_MS, Run } from "../../src/events/run.ts";
import { BUCKET_COUNT, LISTED_MS, Runs } from "../../src/events/runs.ts";
import { RUN_LIMIT, runReports } from "../../src/wire/run-codec.ts";
import { A, event } from "../support/numbered-events.ts";

/** A run that began at 100 ms. Event n came at n times 100 ms, and was delivered if its turn had come. */
function runWith(numbers: readonly number[], id = A, isVague = false): Run {
  const run = new Run(id, 100);
  run.begin({ state: "following", number: 1, isVague });
  for (const number of numbers) {
    run.add(number, loggedEvent(event(A, number), 100 * number), 99n);
    while (run.takeNext() !== undefined);
  }
  return run;
}

function listing(...all: readonly Run[]): Runs {
  const runs = new Runs();
  for (const run of all) runs.list(run, 100);
  return runs;
}

describe("a run", () => {
  it("knows which events wait, and which are missing", () => {
    const run = runWith([10, 1, 4, 9]);

    expect(run.waiting().map(({ receivedMs }) => receivedMs)).toEqual([400, 900, 1_000]);
    expect(run.gaps(12, 9).map(({ end, first }) => `${first}-${end}`)).toEqual([
      "2-4",
      "5-9",
      "11-12",
    ]);
    expect([run.gaps(12, 1).length, run.gaps(7, 9).at(-1)?.end]).toEqual([1, 7]);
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
    const run = runWith([1, 2, 3, 4, 6]);
    for (const number of [1, 2]) run.forget(number, { isGone: false });

    expect(run.report(sinceMs, 1_000)).toMatchObject({ ...told, beganAgeMs: 900, lastAgeMs: 400 });
  });

  it("has nothing to fetch 50 minutes after its last event", () => {
    const gone = (ageMs: number): number => runWith([1]).report(0, 100 + ageMs).gone;

    expect([gone(FETCHED_MS), gone(FETCHED_MS + 1)]).toEqual([1, 2]);
  });

  it("stands for other runs only to those who get all of it", () => {
    const run = runWith([], A, true);

    expect([100, 101].map((sinceMs) => run.report(sinceMs, 200).isVague)).toEqual([true, false]);
  });
});

describe("the runs of a member", () => {
  it("are no news while there are none", () => {
    expect(new Runs().changedMs).toBeLessThan(0);
  });

  it("are listed for an hour after their last event, then named as retired, with nothing to fetch", () => {
    const runs = listing(runWith([1]), new Run(0xb, 100));
    const endMs = 100 + LISTED_MS;
    expect(runs.listed(endMs).map(({ id }) => id)).toEqual([A]);

    expect(runs.listed(endMs + 1)).toEqual([]);
    expect(runs.retiredReports(endMs + 1)).toMatchObject([{ id: A, begin: 1, gone: 2 }]);
  });

  it("are retired early at the limit, the first one first, whose events can still be fetched", () => {
    const all = Array.from({ length: RUN_LIMIT + 1 }, (_, id) => runWith([1], id + 1));

    expect(listing(...all).retiredReports(100)).toMatchObject([{ id: 1, gone: 1 }]);
  });

  it.each([
    { count: 16, first: 1, vague: [] },
    { count: 20, first: 5, vague: [5] },
  ])("name the last 16 retired ones, and say if there are more: %j", ({ count, first, vague }) => {
    const runs = new Runs();
    for (let id = 1; id <= count; id += 1) runs.retire(runWith([], id));

    const reports = runs.retiredReports(100);

    expect([reports.length, reports[0]?.id]).toEqual([16, first]);
    expect(reports.filter(({ isVague }) => isVague).map(({ id }) => id)).toEqual(vague);
  });

  it("have a sum for each bucket of ids", () => {
    const sums = listing(runWith([], BUCKET_COUNT + 5)).sums(0, 100);

    expect([...new Uint16Array(sums.buffer)].map(Boolean)).toEqual(
      Array.from({ length: BUCKET_COUNT }, (_, bucket) => bucket === 5),
    );
  });

  it("have sums that depend on the salt, on each end and on the whole id", () => {
    const sums = (salt: number, id: number, end: number): string =>
      listing(runWith([end - 1], id))
        .sums(salt, 100)
        .join();
    const ids = [A, A + BUCKET_COUNT, A + 2 ** 40];

    expect(new Set([sums(1, A, 2), sums(0, A, 3), ...ids.map((id) => sums(0, id, 2))]).size).toBe(
      5,
    );
  });
});

it("a report of an earlier release, which ends before the age of the past, tells of no past", () => {
  const writer = new MsgpackWriter();
  writer.writeArrayHeader(1);
  writer.writeArrayHeader(11);
  for (let field = 0; field < 10; field += 1) writer.writeUnsigned(5);
  writer.writeBoolean(false);

  const reports = runReports.read(new MsgpackReader(writer.finish()));

  expect(reports).toMatchObject([{ begin: 5, pastAgeMs: Infinity }]);
});

describe("the past of a run", () => {
  it.each([
    { sinceMs: 100, pastAgeMs: Infinity },
    { sinceMs: 199, pastAgeMs: Infinity },
    { sinceMs: 200, pastAgeMs: 800 },
    { sinceMs: 300, pastAgeMs: 700 },
    { sinceMs: 601, pastAgeMs: 400 },
  ])(
    "is as old as the event before the beginning, if that is sure: %j",
    ({ pastAgeMs, sinceMs }) => {
      const run = runWith([1, 2, 3, 4, 6]);
      for (const number of [1, 2]) run.forget(number, { isGone: false });

      expect(run.report(sinceMs, 1_000).pastAgeMs).toBe(pastAgeMs);
    },
  );

  it("is sure if that event is remembered, whatever else is forgotten", () => {
    const run = runWith([1, 2]);
    run.forget(2, { isGone: false });
    run.add(4, loggedEvent(event(A, 4), 50), 99n);
    run.skipGap(4);
    run.takeNext();

    expect(run.report(150, 1_000).isVague).toBe(false);
  });

  it.each([true, false])(
    "has the date of a forgotten event only if that was early: %s",
    (isEarly) => {
      const run = runWith([]);
      run.add(1, loggedEvent({ ...event(A, 1), serial: { run: A, number: 1, isEarly } }, 70), 99n);

      run.forget(1, { isGone: false });

      expect([1, 2].map((one) => run.earlyMsBefore(one))).toEqual([
        -Infinity,
        isEarly ? 70 : -Infinity,
      ]);
    },
  );

  it.each([
    { told: { pastMs: 30 }, unknownMs: 30 },
    { told: {}, unknownMs: 200 },
  ])("is dropped at the beginning, however late it has come: %j", ({ told, unknownMs }) => {
    const run = new Run(A, 100);
    const events = [1, 2].map((number) => loggedEvent(event(A, number), 100 * number));
    for (const [index, one] of events.entries()) run.add(index + 1, one, 99n);

    run.begin({ state: "resuming", number: 2, isVague: false, ...told });

    expect(events.map(({ receivedMs }) => receivedMs)).toEqual([-Infinity, 200]);
    expect([run.event(1), run.unknownMs, run.isTold]).toEqual([undefined, unknownMs, true]);
    run.resume();
    expect(run.state).toBe("following");
  });

  it("is not given up while the beginning is unknown", () => {
    expect(new Run(A, 100).skipGap(5)).toBe(0);
  });

  it("is nothing to disown or doubt in a run of a snapshot", () => {
    const run = Run.restored({ id: A, next: 1, lastTime: 0n }, 5, 100);

    expect([run.disownPast(0), run.report(-Infinity, 100).isVague]).toEqual([false, false]);
  });
});
