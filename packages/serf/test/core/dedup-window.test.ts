import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { DedupWindow, type WindowLimits } from "../../src/core/dedup-window.ts";

const queries = (limits: WindowLimits) =>
  new DedupWindow<number>(
    limits,
    (id) => id,
    () => 1,
  );

describe("DedupWindow for queries", () => {
  it("distinguishes queries with the same Lamport time by ID (§10.2)", () => {
    const window = queries({ slotCount: 512, weightLimit: 262_144 });

    expect(window.admit(5n, 1, 6n)).toBe("new");
    expect(window.admit(5n, 2, 6n)).toBe("new");
    expect(window.admit(5n, 1, 6n)).toBe("duplicate");
    expect(window.admit(6n, 1, 7n)).toBe("new");
    expect(window.weight).toBe(3);
  });

  it("holds one Lamport time per slot", () => {
    const window = queries({ slotCount: 2, weightLimit: 100 });

    for (let time = 1n; time <= 5n; time += 1n) window.admit(time, 1, time + 1n);

    expect(window.weight).toBe(2);
  });

  it("rejects times below the minimum, which never decreases (§8.5)", () => {
    const window = queries({ slotCount: 512, weightLimit: 9 });
    window.raiseMinimumTime(10n);
    window.raiseMinimumTime(3n);

    expect([window.admit(9n, 1, 11n), window.admit(10n, 1, 11n)]).toEqual([
      "before-minimum",
      "new",
    ]);
  });

  it("evicts the oldest Lamport time when full, regardless of its slot", () => {
    const window = queries({ slotCount: 4, weightLimit: 2 });
    for (const time of [7n, 8n, 9n]) window.admit(time, 1, time + 1n);

    expect([window.admit(8n, 1, 10n), window.admit(7n, 1, 10n)]).toEqual(["duplicate", "too-old"]);
    expect(window.admit(8n, 2, 10n)).toBe("full");
  });

  it("works with a single slot", () => {
    const window = queries({ slotCount: 1, weightLimit: 1 });

    expect(window.admit(5n, 1, 6n)).toBe("new");
    expect(window.admit(6n, 1, 7n)).toBe("new");
    expect(window.admit(5n, 1, 7n)).toBe("too-old");
  });
});

describe("DedupWindow", () => {
  const slotCount = 8;
  const create = (weightLimit: number): DedupWindow<number> => queries({ slotCount, weightLimit });
  const arrivals = fc.array(fc.tuple(fc.bigInt({ min: 0n, max: 30n }), fc.nat(3)));

  it("delivers nothing twice and keeps its weight limit for all inputs", async () => {
    await fc.assert(
      fc.property(arrivals, fc.integer({ min: 1, max: 6 }), (items, weightLimit) => {
        const window = create(weightLimit);
        const delivered = new Set<string>();
        let clock = 0n;
        for (const [time, id] of items) {
          if (time >= clock) clock = time + 1n;
          const verdict = window.admit(time, id, clock);
          const key = `${time} ${id}`;
          expect(verdict === "new" && delivered.has(key)).toBe(false);
          expect(verdict === "duplicate" && !delivered.has(key)).toBe(false);
          if (verdict === "new") delivered.add(key);
          expect(window.weight).toBeLessThanOrEqual(weightLimit);
        }
      }),
    );
  });

  it("matches a simple model of HashiCorp Serf while below its weight limit", async () => {
    await fc.assert(
      fc.property(arrivals, (items) => {
        const window = create(1000);
        const seen = new Set<string>();
        let clock = 0n;
        for (const [time, id] of items) {
          if (time >= clock) clock = time + 1n;
          const key = `${time} ${id}`;
          const isOld = clock > BigInt(slotCount) && time < clock - BigInt(slotCount);
          const wanted = isOld ? "too-old" : seen.has(key) ? "duplicate" : "new";
          expect(window.admit(time, id, clock)).toBe(wanted);
          if (!isOld) seen.add(key);
        }
      }),
    );
  });
});
