import { describe, expect, it, vi } from "vitest";
import { SurvivingRuns } from "../../../src/services/checks/surviving-runs.ts";

/** Kills one run for each session, at time 0. A test ends a session by deleting it from `live`. */
function afterKills(...sessions: number[]) {
  const live = new Set(sessions);
  const findLive = vi.fn<(all: readonly number[]) => number[]>((all) =>
    all.filter((each) => live.has(each)),
  );
  const runs = new SurvivingRuns(findLive);
  for (const session of sessions) runs.noteKilled(session, 0);
  return { findLive, live, runs };
}

describe("SurvivingRuns", () => {
  it("lets the check run beside two survivors, without reading the process table", () => {
    const { findLive, runs } = afterKills(11, 12);

    expect(runs.blocking(0)).toEqual([]);
    expect(findLive).not.toHaveBeenCalled();
  });

  it.each([
    [[11, 12, 13], 5_000],
    [[11, 12, 13, 14], 10_000],
    [[11, 12, 13, 14, 15], 20_000],
  ])("makes the check wait for the survivors %j, but only for %i ms", (sessions, waitMs) => {
    const { runs } = afterKills(...sessions);

    expect(runs.blocking(waitMs - 1)).toEqual(sessions);
    expect(runs.blocking(waitMs)).toEqual([]);
  });

  it("ends the wait when a survivor exits", () => {
    const { live, runs } = afterKills(11, 12, 13);

    live.delete(12);

    expect(runs.blocking(0)).toEqual([]);
  });

  it("does not count the survivors of an earlier outage", () => {
    const { live, runs } = afterKills(11, 12, 13);
    runs.clear();

    live.add(14);
    runs.noteKilled(14, 0);

    expect(runs.blocking(0)).toEqual([]);
  });
});
