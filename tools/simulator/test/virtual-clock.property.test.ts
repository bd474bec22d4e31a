import { runCount } from "@x/test-support";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { TimedEvent, VirtualClock } from "@x/simulator";

describe("VirtualClock", () => {
  it("matches a sorted-list model when events are scheduled, rescheduled and cancelled", async () => {
    const step = fc.record({
      what: fc.constantFrom("schedule", "schedule", "schedule", "cancel", "fire"),
      timer: fc.nat(40),
      delayMs: fc.nat(20),
    });
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 300, size: "max" }), (steps) => {
        const clock = new VirtualClock();
        const fired: number[] = [];
        const timers = Array.from({ length: 41 }, (_, id) => new TimedEvent(() => fired.push(id)));
        let model: { id: number; atMs: number; turn: number }[] = [];
        const expected: number[] = [];
        const comparisons: [number, number][] = [];
        steps.forEach(({ what, timer, delayMs }, turn) => {
          const subject = timers[timer] as TimedEvent;
          if (what === "fire") {
            model.sort((a, b) => a.atMs - b.atMs || a.turn - b.turn);
            const next = model.shift();
            comparisons.push([clock.nextMs, next?.atMs ?? Infinity]);
            comparisons.push([Number(clock.fireNext()), Number(next !== undefined)]);
            if (next !== undefined) expected.push(next.id);
            return;
          }
          model = model.filter(({ id }) => id !== timer);
          if (what === "cancel") return clock.cancel(subject);
          clock.schedule(subject, clock.nowMs + delayMs);
          model.push({ id: timer, atMs: clock.nowMs + delayMs, turn });
        });

        expect(fired).toEqual(expected);
        expect(comparisons.map(([ours]) => ours)).toEqual(comparisons.map(([, model]) => model));
        while (clock.fireNext());
        expect(fired.length).toBe(expected.length + model.length);
      }),
      { numRuns: runCount(300) },
    );
  });

  it("fires 100,000 events in order", () => {
    const clock = new VirtualClock();
    const fired: number[] = [];
    for (let index = 0; index < 100_000; index += 1) {
      const atMs = (index * 7919) % 100_003;
      clock.at(atMs, (nowMs) => fired.push(nowMs));
    }

    while (clock.fireNext());

    expect(fired.length).toBe(100_000);
    expect(fired.every((atMs, index) => index === 0 || atMs >= (fired[index - 1] as number))).toBe(
      true,
    );
  });

  it("fires overdue events immediately and never fires events at Infinity", () => {
    const clock = new VirtualClock();
    const fired: string[] = [];
    clock.at(10, () => clock.at(5, (nowMs) => fired.push(`late at ${nowMs}`)));
    clock.at(Infinity, () => fired.push("never"));

    while (clock.fireNext());

    expect(fired).toEqual(["late at 10"]);
    expect(clock.nowMs).toBe(10);
  });

  it("rejects advancing backwards or past a pending event", () => {
    const clock = new VirtualClock();
    clock.at(10, () => undefined);

    clock.advanceTo(7);

    expect(clock.nowMs).toBe(7);
    expect(() => clock.advanceTo(11)).toThrow("cannot advance from 7 to 11, due at 10");
    expect(() => clock.advanceTo(6)).toThrow(RangeError);
    expect(() => clock.at(Number.NaN, () => undefined)).toThrow("atMs must be a number, got NaN");
  });
});
