import { expect, it } from "vitest";
import { type DrainFacts, type DrainVerdict, drainVerdict } from "../../src/drain/drain-verdict.ts";

it.for<[string, Partial<DrainFacts>, plain: DrainVerdict, verified: DrainVerdict]>([
  ["has no end", {}, "active", "active"],
  ["expires later", { expiryMs: 10_001 }, "active", "active"],
  ["has expired, although the catalogue still shows it", { expiryMs: 10_000 }, "expired", "lost"],
  ["was seen to end after its expiry", { expiryMs: 5_000, seenEndMs: 6_000 }, "expired", "lost"],
  ["was expired slightly early", { expiryMs: 10_400, seenEndMs: 9_900 }, "expired", "lost"],
  ["ended well before its expiry", { expiryMs: 5_000, seenEndMs: 4_499 }, "lost", "lost"],
  ["ended without a -for", { seenEndMs: 10_000 }, "lost", "lost"],
  ["is gone just before its expiry", { expiryMs: 10_300, isGone: true }, "lost", "lost"],
  ["is gone after its expiry", { expiryMs: 10_000, isGone: true }, "expired", "lost"],
])("judges a drain that %s", ([, given, plain, verified]) => {
  const facts = { nowMs: 10_000, expiryMs: Infinity, seenEndMs: Infinity, ...given };

  expect(drainVerdict({ ...facts, isVerified: false })).toBe(plain);
  expect(drainVerdict({ ...facts, isVerified: true })).toBe(verified);
});
