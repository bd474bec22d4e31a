import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { LamportClock, MAX_LAMPORT_TIME } from "../../src/core/lamport-clock.ts";
import { lamportTime } from "../support/arbitraries.ts";

const nearTime = fc.oneof(
  fc.bigInt({ min: 0n, max: 1000n }),
  fc.bigInt({ min: MAX_LAMPORT_TIME - 1000n, max: MAX_LAMPORT_TIME }),
  lamportTime,
);
const step = fc.oneof(
  fc.record({ kind: fc.constant("witness" as const), time: nearTime }),
  fc.record({ kind: fc.constant("restore" as const), time: nearTime }),
  fc.constant({ kind: "increment" as const }),
);

describe("LamportClock", () => {
  it("never decreases or overflows 64 bits", async () => {
    await fc.assert(
      fc.property(fc.array(step), (steps) => {
        const clock = new LamportClock();
        for (const each of steps) {
          const before = clock.time;
          if (each.kind === "witness") clock.witness(each.time);
          else if (each.kind === "restore") clock.restore(each.time);
          else clock.increment();

          expect(clock.time).toBeGreaterThanOrEqual(before);
          expect(clock.time).toBeLessThanOrEqual(MAX_LAMPORT_TIME);
        }
      }),
    );
  });

  it("advances past every accepted time below the maximum", async () => {
    await fc.assert(
      fc.property(fc.array(nearTime), (times) => {
        const clock = new LamportClock();
        for (const time of times) {
          if (!clock.witness(time) || time === MAX_LAMPORT_TIME) continue;
          expect(clock.time).toBeGreaterThan(time);
        }
      }),
    );
  });

  it("witnesses idempotently", async () => {
    await fc.assert(
      fc.property(fc.array(nearTime), nearTime, (times, time) => {
        const clock = new LamportClock();
        for (const each of times) clock.witness(each);
        clock.witness(time);
        const once = clock.time;
        if (time !== MAX_LAMPORT_TIME) clock.witness(time);

        expect(clock.time).toBe(once);
      }),
    );
  });

  it("matches a plain Lamport clock while no jump is rejected", async () => {
    await fc.assert(
      fc.property(fc.array(fc.bigInt({ min: 0n, max: 2n ** 40n })), (times) => {
        const clock = new LamportClock();
        for (const time of times) clock.witness(time);
        const greatest = times.reduce((most, time) => (time > most ? time : most), -1n);

        expect(clock.time).toBe(greatest + 1n);
      }),
    );
  });
});
