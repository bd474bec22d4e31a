import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { IntentBuffer } from "../../src/members/intent-buffer.ts";

describe("IntentBuffer", () => {
  it("replaces an intent only by a newer one (§5.3)", () => {
    const buffer = new IntentBuffer(16_384);

    expect(buffer.upsert("a", 5n, 0)).toBe("stored");
    expect(buffer.upsert("a", 5n, 1)).toBe("stale");
    expect(buffer.upsert("a", 4n, 2)).toBe("stale");
    expect(buffer.timeOf("a")).toBe(5n);
    expect(buffer.upsert("a", 6n, 3)).toBe("stored");
    expect(buffer.timeOf("a")).toBe(6n);
    expect(buffer.timeOf("b")).toBe(0n);
  });

  it("stores an intent with Lamport time 0 once", () => {
    const buffer = new IntentBuffer(16_384);

    expect(buffer.upsert("a", 0n, 0)).toBe("stored");
    expect(buffer.upsert("a", 0n, 0)).toBe("stale");
  });

  it("expires only intents older than the timeout (§15)", () => {
    const buffer = new IntentBuffer(16_384);
    buffer.upsert("old", 1n, 0);
    buffer.upsert("young", 1n, 1);

    buffer.expire(300_001, 300_000);

    expect(buffer.timeOf("old")).toBe(0n);
    expect(buffer.timeOf("young")).toBe(1n);
  });

  it("rejects new names when full, but still updates known names (§20 item 5)", () => {
    const buffer = new IntentBuffer(2);
    buffer.upsert("a", 1n, 0);
    buffer.upsert("b", 1n, 0);

    expect(buffer.upsert("c", 9n, 0)).toBe("full");
    expect(buffer.size).toBe(2);
    expect(buffer.upsert("a", 2n, 0)).toBe("stored");

    buffer.expire(300_001, 300_000);
    expect(buffer.upsert("c", 9n, 0)).toBe("stored");
  });

  it("works with a limit of one name", () => {
    const buffer = new IntentBuffer(1);

    expect(buffer.upsert("a", 1n, 0)).toBe("stored");
    expect(buffer.upsert("b", 1n, 0)).toBe("full");
  });
});

describe("IntentBuffer, for any sequence of intents", () => {
  const intent = fc.record({
    name: fc.constantFrom("a", "b", "c", "d"),
    lamportTime: fc.bigInt({ min: 0n, max: 5n }),
  });

  it("agrees with the naive model: the greatest time wins", async () => {
    await fc.assert(
      fc.property(fc.array(intent), (intents) => {
        const buffer = new IntentBuffer(16_384);
        for (const [index, each] of intents.entries())
          buffer.upsert(each.name, each.lamportTime, index);

        for (const name of ["a", "b", "c", "d"]) {
          const ofName = intents.filter((each) => each.name === name);
          const greatest = ofName.reduce((most, { lamportTime: t }) => (t > most ? t : most), 0n);
          expect(buffer.timeOf(name)).toBe(greatest);
        }
      }),
    );
  });

  it("accepts each name and time at most once, even when full", async () => {
    await fc.assert(
      fc.property(fc.array(intent), (intents) => {
        const buffer = new IntentBuffer(2);
        const accepted = new Set<string>();
        for (const [index, each] of intents.entries()) {
          if (buffer.upsert(each.name, each.lamportTime, index) !== "stored") continue;
          const key = `${each.name} ${each.lamportTime}`;
          expect(accepted.has(key)).toBe(false);
          accepted.add(key);
          expect(buffer.size).toBeLessThanOrEqual(2);
        }
      }),
    );
  });
});
