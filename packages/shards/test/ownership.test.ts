import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Ownership } from "@x/shards";
import { hashString } from "../src/hash.ts";

/** Test vectors computed from the README's formulas by a separate implementation. */
const vectors = JSON.parse(
  readFileSync(new URL("vectors/owners.json", import.meta.url), "utf8"),
) as {
  readonly names: readonly string[];
  readonly keys: readonly { key: string; hash: number; owners: readonly number[] }[];
};
const someNames = fc.uniqueArray(fc.string({ unit: "grapheme" }), { minLength: 1, maxLength: 20 });

describe("Ownership", () => {
  it("matches the test vectors", () => {
    const ownership = new Ownership(vectors.names);

    for (const { key, hash, owners } of vectors.keys) {
      expect(hashString(key) >>> 0).toBe(hash);
      expect(ownership.owners(key, Infinity)).toEqual(owners.map((index) => vectors.names[index]));
    }
  });

  it("ignores the order of names and any duplicates", async () => {
    await fc.assert(
      fc.property(someNames, fc.string(), (names, key) => {
        const repeated = new Ownership([...names.toReversed(), ...names]);

        expect(repeated.owners(key, 3)).toEqual(new Ownership(names).owners(key, 3));
        expect(repeated.owners(key, 1)).toEqual([repeated.owner(key)]);
      }),
    );
  });

  it("preserves the ranking of the remaining members when one is removed", async () => {
    await fc.assert(
      fc.property(someNames, fc.string(), ([gone, ...rest], key) => {
        const before = new Ownership([gone ?? "", ...rest]).owners(key, Infinity);

        expect(new Ownership(rest).owners(key, 5)).toEqual(
          before.filter((name) => name !== gone).slice(0, 5),
        );
      }),
    );
  });

  it.each([
    (index: number) => `web-${index}`,
    (index: number) => `ip-10-0-1-${180 + index}.eu-west-1.compute.internal`,
  ])("balances 100,000 keys across 10 members to within 4 % (%#)", (nameOf) => {
    const ownership = new Ownership(Array.from({ length: 10 }, (_, index) => nameOf(index)));
    const counts = new Map<string | undefined, number>();

    for (let index = 0; index < 100_000; index += 1) {
      const owner = ownership.owner(`user:${index}`);
      counts.set(owner, (counts.get(owner) ?? 0) + 1);
    }

    expect(Math.min(...counts.values())).toBeGreaterThan(9_600);
    expect(Math.max(...counts.values())).toBeLessThan(10_400);
  });

  it("has no owner when there are no members", () => {
    expect([new Ownership([]).owner("a"), new Ownership([]).owners("a", 2)]).toEqual([
      undefined,
      [],
    ]);
  });

  it("reports which argument is invalid", () => {
    expect(() => new Ownership("web-1")).toThrow('names must be an array of strings, got "web-1"');
    expect(() => new Ownership(["a"]).owner(42 as never)).toThrow("key must be a string, got 42");
    expect(() => new Ownership(["a"]).owners("k", 1.5)).toThrow(
      "count must be an integer >= 0, got 1.5",
    );
  });
});

describe("the owner cache", () => {
  /** Looks a key up. Only a cache miss reads the member list. */
  function isCacheHit(ownership: Ownership, key: string): boolean {
    const { members } = ownership;
    let isHit = true;
    Object.defineProperty(ownership, "members", {
      get() {
        isHit = false;
        return members;
      },
    });
    ownership.owner(key);
    return isHit;
  }

  it("holds a bounded number of keys", () => {
    const ownership = new Ownership(["web-1", "web-2"]);

    for (let index = 0; index <= 50_000; index += 1) ownership.owner(`user:${index}`);

    expect(isCacheHit(ownership, "user:50000")).toBe(true);
    expect(isCacheHit(ownership, "user:0")).toBe(false);
  });

  it("holds no long keys", () => {
    const ownership = new Ownership(["web-1", "web-2"]);
    const key = "x".repeat(10_000);

    ownership.owner(key);

    expect(isCacheHit(ownership, key)).toBe(false);
  });
});
