import { describe, expect, it } from "vitest";
import {
  MAX_UNCHECKED_TIME,
  IMPOSSIBLE_TIME,
  STEP_LIMIT,
  LamportClock,
  MAX_LAMPORT_TIME,
} from "../../src/core/lamport-clock.ts";

describe("LamportClock", () => {
  it("increments and witnesses like HashiCorp Serf's clock (§19)", () => {
    const clock = new LamportClock();

    expect(clock.time).toBe(0n);
    expect(clock.increment()).toBe(1n);
    expect(clock.witness(41n)).toBe(true);
    expect(clock.time).toBe(42n);
    expect(clock.witness(41n)).toBe(true);
    expect(clock.time).toBe(42n);
    expect(clock.witness(30n)).toBe(true);
    expect(clock.time).toBe(42n);
  });

  it("advances when it witnesses its own time (§4)", () => {
    const clock = new LamportClock();
    clock.restore(41n);

    expect(clock.witness(42n)).toBe(true);
    expect(clock.time).toBe(43n);
  });

  it("accepts any time up to a fixed threshold, and only bounded steps above it (§20 item 20)", () => {
    const clock = new LamportClock();

    expect(clock.witness(MAX_UNCHECKED_TIME + STEP_LIMIT + 1n)).toBe(false);
    expect(clock.time).toBe(0n);
    expect(clock.witness(MAX_UNCHECKED_TIME + STEP_LIMIT)).toBe(true);
    expect(clock.witness(clock.time + STEP_LIMIT + 1n)).toBe(false);
    expect(clock.witness(clock.time + STEP_LIMIT)).toBe(true);
  });

  it("advances above the threshold on a join, but not on a periodic push/pull", () => {
    const clock = new LamportClock();

    clock.witness(MAX_UNCHECKED_TIME + 1n, "state");
    expect(clock.time).toBe(0n);
    expect(clock.witness(MAX_UNCHECKED_TIME + 1_000n * STEP_LIMIT, "join")).toBe(true);
    expect(clock.time).toBe(MAX_UNCHECKED_TIME + 1_000n * STEP_LIMIT + 1n);
  });

  it("accepts MAX_UNCHECKED_TIME from every source", () => {
    const times = (["message", "private", "state", "join"] as const).map((source) => {
      const clock = new LamportClock();
      return clock.witness(MAX_UNCHECKED_TIME, source) && clock.time;
    });

    expect(new Set(times)).toEqual(new Set([MAX_UNCHECKED_TIME + 1n]));
  });

  it("accepts a push/pull time at most one step above the threshold", () => {
    const clock = new LamportClock();

    expect(clock.witness(MAX_UNCHECKED_TIME + STEP_LIMIT, "state")).toBe(true);
    expect(clock.witness(MAX_UNCHECKED_TIME + STEP_LIMIT + 1n, "state")).toBe(false);
  });

  it("limits steps to 64 for a message that is not rebroadcast", () => {
    const clock = new LamportClock();
    clock.restore(MAX_UNCHECKED_TIME);

    expect(clock.witness(clock.time + 65n, "private")).toBe(false);
    expect(clock.witness(clock.time + 64n, "private")).toBe(true);
    expect(clock.time).toBe(MAX_UNCHECKED_TIME + 66n);
  });

  it("accepts a time on join only if it leaves headroom for later steps", () => {
    const clock = new LamportClock();

    expect(clock.witness(3n * 2n ** 61n + 1n, "join")).toBe(false);
    expect(clock.witness(3n * 2n ** 61n, "join")).toBe(true);
  });

  it("accepts any past time, even IMPOSSIBLE_TIME", () => {
    const clock = new LamportClock();
    clock.restore(IMPOSSIBLE_TIME - 1n);
    clock.increment();

    expect(clock.witness(IMPOSSIBLE_TIME)).toBe(true);
    expect(clock.witness(clock.time)).toBe(false);
  });

  it.each([IMPOSSIBLE_TIME, MAX_LAMPORT_TIME])(
    "rejects %i from messages, joins and snapshots",
    (time) => {
      const clock = new LamportClock();

      const verdicts = [clock.witness(time), clock.witness(time, "join"), clock.restore(time)];

      expect(verdicts).toEqual([false, false, false]);
      expect(clock.time).toBe(0n);
    },
  );

  it("restores a large time from the snapshot", () => {
    const clock = new LamportClock();
    clock.increment();
    clock.restore(2n ** 60n);

    expect(clock.time).toBe(2n ** 60n + 1n);
    clock.restore(2n ** 60n + 1n);
    expect(clock.time).toBe(2n ** 60n + 2n);
    clock.restore(5n);
    expect(clock.time).toBe(2n ** 60n + 2n);
  });
});
