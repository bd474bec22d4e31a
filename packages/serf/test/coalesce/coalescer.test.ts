import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Coalescer, type CoalescePolicy } from "../../src/coalesce/coalescer.ts";
import { UserEventCoalescer } from "../../src/coalesce/user-event-coalescer.ts";
import type { SerfEvent } from "../../src/serf-event.ts";
import { member, memberEvent, userEvent } from "../support/members.ts";
import { SerfParts } from "../support/serf-parts.ts";

const periods = { coalescePeriodMs: 3000, quiescentPeriodMs: 1000 };

/**
 * Creates a coalescing policy that keeps every user event in order, so that the tests exercise only
 * the coalescer's timing.
 */
function keepAllPolicy(limit = Infinity): CoalescePolicy {
  let gathered: SerfEvent[] = [];
  return {
    accepts: (event) => event.kind === "user",
    add: (event) => gathered.push(event),
    get isFull() {
      return gathered.length >= limit;
    },
    take() {
      const taken = gathered;
      gathered = [];
      return taken;
    },
  };
}

describe("Coalescer", () => {
  it("rejects a non-numeric period", () => {
    const wrong = { ...periods, coalescePeriodMs: "3000" as never };

    expect(() => new Coalescer(keepAllPolicy(), wrong)).toThrow(TypeError);
  });

  it("delivers after the quiescent period without a new event (§13)", () => {
    const coalescer = new Coalescer(keepAllPolicy(), periods);

    expect(coalescer.nextDeadlineMs()).toBe(Infinity);
    expect(coalescer.handle(userEvent("a", 1n), 100)).toEqual([]);
    expect(coalescer.nextDeadlineMs()).toBe(1100);
    expect(coalescer.handle(userEvent("b", 2n), 600)).toEqual([]);
    expect(coalescer.nextDeadlineMs()).toBe(1600);
    expect(coalescer.takeDue(1599)).toEqual([]);
    expect(coalescer.takeDue(1600)).toEqual([userEvent("a", 1n), userEvent("b", 2n)]);
    expect(coalescer.nextDeadlineMs()).toBe(Infinity);
  });

  it("delivers after the coalesce period, even if events keep coming (§13)", () => {
    const coalescer = new Coalescer(keepAllPolicy(), periods);
    for (let atMs = 0; atMs < 3000; atMs += 500) coalescer.handle(userEvent("a", 1n), atMs);

    expect(coalescer.nextDeadlineMs()).toBe(3000);
    expect(coalescer.takeDue(3000)).toHaveLength(6);
  });

  it("immediately delivers events that its policy does not accept", () => {
    const coalescer = new Coalescer(keepAllPolicy(), periods);
    const joined = memberEvent("member-join", member("a"));
    coalescer.handle(userEvent("a", 1n), 0);

    expect(coalescer.handle(joined, 10)).toEqual([joined]);
  });

  it("closes an overdue window before it opens the next one", () => {
    const coalescer = new Coalescer(keepAllPolicy(), periods);
    coalescer.handle(userEvent("a", 1n), 0);

    expect(coalescer.handle(userEvent("b", 2n), 5000)).toEqual([userEvent("a", 1n)]);
    expect(coalescer.nextDeadlineMs()).toBe(6000);
  });

  it("delivers at once if its policy is full", () => {
    const coalescer = new Coalescer(keepAllPolicy(2), periods);
    coalescer.handle(userEvent("a", 1n), 0);

    expect(coalescer.handle(userEvent("b", 2n), 0)).toHaveLength(2);
    expect(coalescer.nextDeadlineMs()).toBe(Infinity);
  });

  it("delivers everything at shutdown", () => {
    const coalescer = new Coalescer(keepAllPolicy(), periods);
    coalescer.handle(userEvent("a", 1n), 0);

    expect(coalescer.flush()).toEqual([userEvent("a", 1n)]);
    expect(coalescer.flush()).toEqual([]);
  });

  it("throws for an invalid period", () => {
    expect(
      () => new Coalescer(keepAllPolicy(), { coalescePeriodMs: 0, quiescentPeriodMs: 1 }),
    ).toThrow(RangeError);
  });
});

describe("Coalescer, with arbitrary arrival times", () => {
  const gaps = fc.array(fc.integer({ min: 0, max: 4000 }), { maxLength: 30 });

  it("loses nothing, keeps the order, and holds nothing longer than the coalesce period", async () => {
    await fc.assert(
      fc.property(gaps, (gapsMs) => {
        const coalescer = new Coalescer(keepAllPolicy(), periods);
        const sentAtMs: number[] = [];
        const delivered: { time: bigint; atMs: number }[] = [];
        const note = (events: readonly SerfEvent[], atMs: number): void => {
          for (const event of events) {
            if (event.kind === "user") delivered.push({ time: event.lamportTime, atMs });
          }
        };
        let nowMs = 0;
        const advanceTo = (untilMs: number): void => {
          while (coalescer.nextDeadlineMs() <= untilMs) {
            nowMs = coalescer.nextDeadlineMs();
            note(coalescer.takeDue(nowMs), nowMs);
          }
          nowMs = untilMs;
        };
        for (const [index, gapMs] of gapsMs.entries()) {
          advanceTo(nowMs + gapMs);
          sentAtMs.push(nowMs);
          note(coalescer.handle(userEvent("e", BigInt(index)), nowMs), nowMs);
        }
        advanceTo(nowMs + 10_000);

        expect(delivered.map(({ time }) => Number(time))).toEqual(gapsMs.map((_, index) => index));
        for (const { time, atMs } of delivered) {
          expect(atMs - (sentAtMs[Number(time)] ?? NaN)).toBeLessThanOrEqual(3000);
        }
      }),
    );
  });
});

describe("UserEventCoalescer", () => {
  it("is full at 8 MiB, not counting superseded events", () => {
    const coalescer = new UserEventCoalescer();
    // Each event counts as exactly 4 MiB, because its name and the fixed overhead add 193 bytes.
    const payload = new Uint8Array(4 * 1_048_576 - 193);

    coalescer.add(userEvent("a", 1n, { payload }));
    coalescer.add(userEvent("a", 2n, { payload }));
    expect(coalescer.isFull).toBe(false);
    coalescer.add(userEvent("b", 3n, { payload }));

    expect(coalescer.isFull).toBe(true);
  });

  it("keeps the events with the highest Lamport time for each name, in order (§19)", () => {
    const coalescer = new UserEventCoalescer();
    const events = [
      userEvent("foo", 1n, { payload: new Uint8Array([1]) }),
      userEvent("bar", 5n),
      userEvent("foo", 2n, { payload: new Uint8Array([2]) }),
      userEvent("foo", 2n, { payload: new Uint8Array([3]) }),
      userEvent("bar", 4n),
    ];
    for (const event of events) coalescer.add(event);

    expect(coalescer.take()).toEqual([events[2], events[3], events[1]]);
    expect(coalescer.take()).toEqual([]);
  });

  it("accepts only user events with the coalesce flag", () => {
    const coalescer = new UserEventCoalescer();

    expect(coalescer.accepts(userEvent("a", 1n, { coalesce: true }))).toBe(true);
    expect(coalescer.accepts(userEvent("a", 1n, { coalesce: false }))).toBe(false);
    expect(coalescer.accepts(memberEvent("member-join", member("a")))).toBe(false);
  });

  it("ignores member events, and holds 8,192 user events by default", () => {
    const coalescer = new UserEventCoalescer();
    coalescer.add(memberEvent("member-join", member("a")));
    expect(coalescer.take()).toEqual([]);

    for (let time = 0n; time < 8_191n; time += 1n) coalescer.add(userEvent(`e${time}`, time));
    expect(coalescer.isFull).toBe(false);
    coalescer.add(userEvent("last", 1n));

    expect(coalescer.isFull).toBe(true);
  });

  it("is full at its event limit, not counting superseded events", () => {
    const coalescer = new UserEventCoalescer(2);
    coalescer.add(userEvent("a", 1n));
    coalescer.add(userEvent("a", 2n));
    coalescer.add(userEvent("a", 1n));

    expect(coalescer.isFull).toBe(false);
    coalescer.add(userEvent("a", 2n));
    expect(coalescer.isFull).toBe(true);
    coalescer.take();
    expect(coalescer.isFull).toBe(false);
  });

  it("agrees with a simple model for all sequences of events", async () => {
    const event = fc
      .tuple(fc.constantFrom("a", "b"), fc.bigInt({ min: 0n, max: 4n }), fc.nat(255))
      .map(([name, time, byte]) => userEvent(name, time, { payload: new Uint8Array([byte]) }));
    await fc.assert(
      fc.property(fc.array(event), (events) => {
        const coalescer = new UserEventCoalescer();
        for (const each of events) coalescer.add(each);
        const delivered = coalescer.take();

        for (const name of ["a", "b"]) {
          const ofName = events.filter((each) => each.name === name);
          const isNewest = (time: bigint): boolean =>
            ofName.every(({ lamportTime }) => lamportTime <= time);
          expect(delivered.filter((each) => each.name === name)).toEqual(
            ofName.filter(({ lamportTime }) => isNewest(lamportTime)),
          );
        }
      }),
    );
  });
});

describe("DeliveryPipeline", () => {
  const joined = memberEvent("member-join", member("m"));
  const settled = (parts: SerfParts): readonly SerfEvent[] => parts.settle().events.splice(0);

  it("coalesces member and user events separately, and wakes at the earlier deadline", () => {
    const memberCoalesce = { coalescePeriodMs: 500, quiescentPeriodMs: 200 };
    const parts = new SerfParts({ options: { memberCoalesce, userCoalesce: periods } });
    parts.pipeline.flush();
    settled(parts);
    parts.pipeline.raise(userEvent("u", 1n), 0);
    parts.pipeline.raise(joined, 50);

    expect(settled(parts)).toEqual([]);
    expect(parts.pipeline.nextDeadlineMs()).toBe(250);
    parts.pipeline.handleTimeout(250);
    expect(settled(parts)).toEqual([joined]);
    expect(parts.pipeline.nextDeadlineMs()).toBe(1000);
    parts.pipeline.flush();
    expect(settled(parts)).toEqual([userEvent("u", 1n)]);
  });

  it("flushes an overdue window before delivering the next event", () => {
    const parts = new SerfParts({ options: { memberCoalesce: periods, userCoalesce: periods } });
    parts.pipeline.flush();
    settled(parts);
    const events = [userEvent("a", 1n), userEvent("b", 2n)];
    const late = userEvent("c", 3n, { coalesce: false });
    for (const event of events) parts.pipeline.raise(event, 0);
    parts.pipeline.raise(late, 5_000);

    expect(settled(parts)).toEqual([...events, late]);
  });

  it("delivers events immediately if coalescing is disabled", () => {
    const parts = new SerfParts();
    parts.pipeline.raise(joined, 0);

    expect(settled(parts)).toEqual([joined]);
    expect(parts.pipeline.nextDeadlineMs()).toBe(Infinity);
  });

  it("records events and internal queries, except events ahead of the Lamport clock", () => {
    const recorded: object[] = [];
    const record = (event: object) => void recorded.push(event);
    const snapshot = { record };
    const { pipeline, context } = new SerfParts({ environment: { snapshot } });
    const { time } = context.clocks.event;

    for (const lamportTime of [time, time - 1n]) pipeline.raise(userEvent("u", lamportTime), 0);
    pipeline.recordQuery(7n);

    expect(recorded).toMatchObject([
      { kind: "member-join" },
      { kind: "user", lamportTime: time - 1n },
      { kind: "query", lamportTime: 7n },
    ]);
    expect(() => new SerfParts().pipeline.recordQuery(7n)).not.toThrow();
  });
});
