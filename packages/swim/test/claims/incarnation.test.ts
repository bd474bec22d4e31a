import { describe, expect, it } from "vitest";
import { Incarnation, MAX_INCARNATION } from "../../src/claims/incarnation.ts";

describe("Incarnation", () => {
  it("announces itself with 1 first (behaviour specification §2)", () => {
    const incarnation = new Incarnation();

    expect([incarnation.current, incarnation.advance(), incarnation.advance()]).toEqual([0, 1, 2]);
  });

  it("beats an accusation, and takes the next one when that is enough", () => {
    const incarnation = new Incarnation();
    incarnation.advance();

    expect(incarnation.refute(1)).toBe(2);
    expect(incarnation.refute(7)).toBe(8);
    expect(incarnation.refute(3)).toBe(9);
  });

  it("stops at the end instead of starting again at 0", () => {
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
