import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { EventGrouping } from "../../src/model/event-grouping.ts";
import type { TimelineEntry, TimelineEvent } from "../../src/model/timeline-entry.ts";
import { Timeline } from "../../src/model/timeline.ts";

const names = fc.subarray(["self", "a", "b", "c", "d"], { minLength: 1 });
const memberKind = fc.constantFrom(
  ...(["member-join", "member-leave", "member-failed", "member-update", "member-reap"] as const),
  ...(["member-suspected", "suspicion-refuted", "member-partition", "listed-as-failed"] as const),
);
const content = fc.oneof(
  { weight: 10, arbitrary: fc.record({ kind: memberKind, names }) },
  fc.record({
    kind: fc.constant("user"),
    name: fc.constantFrom("x", "y"),
    payload: fc.constant(""),
  }),
  fc.record({ kind: fc.constant("key"), step: fc.constantFrom("install", "use", "refused") }),
  fc.record({ kind: fc.constant("gap"), count: fc.nat(1) }),
  fc.record({ kind: fc.constant("agent-started") }),
);

/** Events in chronological order, with pauses on both sides of every coalescing window. */
function histories(...pausesMs: readonly number[]): fc.Arbitrary<TimelineEvent[]> {
  const pause = fc.constantFrom(...pausesMs, 20, 900, 2_500, 15_000, 70_000);
  return fc.array(fc.tuple(pause, content), { maxLength: 150, size: "max" }).map((steps) => {
    let atMs = 0;
    return steps.map(([pauseMs, event]) => ({ ...event, atMs: (atMs += pauseMs) }));
  });
}

/** IDs only tell entries apart, and depend on the order of arrival. */
const withoutIds = (entries: readonly TimelineEntry[]) =>
  entries.map((each) => ({ ...each, id: 0 }));

/** Adds the events one by one, and returns the entries that were read after each. */
function readings(events: readonly TimelineEvent[]): (readonly TimelineEntry[])[] {
  const timeline = new Timeline();
  timeline.observedBy("self");
  return events.map((event) => {
    timeline.add(event);
    return timeline.entries;
  });
}

describe("Timeline", () => {
  it("reads the same in whatever order the events arrive, even simultaneous ones", () => {
    const orders = histories(0, 0).chain((events) =>
      fc.tuple(fc.constant(events), fc.shuffledSubarray(events, { minLength: events.length })),
    );

    fc.assert(
      fc.property(orders, (both) => {
        const [ordered, shuffled] = both.map((events) => withoutIds(readings(events).at(-1) ?? []));

        expect(shuffled).toEqual(ordered);
      }),
    );
  });

  it("agrees with grouping from scratch, and never changes the entries that it has returned", () => {
    fc.assert(
      fc.property(histories(1), fc.nat(), (events, pick) => {
        const count = pick % (events.length + 1);
        const grouping = new EventGrouping("self");
        for (const [index, event] of events.slice(0, count).entries())
          grouping.add({ ...event, id: index + 1 });

        const entries = readings(events)[count - 1] ?? [];

        expect(entries).toEqual(grouping.entries());
        expect(new Set(entries.map(({ id }) => id)).size).toBe(entries.length);
      }),
    );
  });
});
