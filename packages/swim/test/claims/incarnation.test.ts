import { describe, expect, it } from "vitest";
import { Incarnation, MAX_INCARNATION } from "../../src/claims/incarnation.ts";

describe("Incarnation", () => {
  it("advances to 1 for the first announcement (behaviour specification §2)", () => {
    const incarnation = new Incarnation();

    expect([incarnation.current, incarnation.advance(), incarnation.advance()]).toEqual([0, 1, 2]);
  });

  it("refutes with an incarnation above both the accusation and the current value", () => {
    const incarnation = new Incarnation();
    incarnation.advance();

    expect(incarnation.refute(1)).toBe(2);
    expect(incarnation.refute(7)).toBe(8);
    expect(incarnation.refute(3)).toBe(9);
  });

  it("saturates at the maximum instead of wrapping to 0", () => {
    const incarnation = new Incarnation();

    expect(incarnation.refute(MAX_INCARNATION - 1)).toBe(MAX_INCARNATION);
    expect(incarnation.advance()).toBe(MAX_INCARNATION);
  });

  it("does not change after an accusation that cannot be refuted", () => {
    const incarnation = new Incarnation();
    incarnation.advance();

    expect(incarnation.refute(MAX_INCARNATION)).toBeUndefined();
    expect(incarnation.current).toBe(1);
  });
});
