import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { RESERVATION_LIMITS } from "../../src/standalone-binary/strict-overcommit.ts";

it.each([
  "packaging/debian/serf-ts.serf.service",
  "packaging/debian/serf-drain@.service",
  "packaging/debian/serf-render@.service",
  "packaging/container/Containerfile",
  "docs/platforms.md",
])("%s has the same reservation limits as the binary", (path) => {
  const text = readFileSync(new URL(`../../../../${path}`, import.meta.url), "utf8");
  const settings = Array.from(text.matchAll(/(BUN_JSC_\w+)=(\d+)/g), (match) => match.slice(1));

  expect(settings).toEqual(Object.entries(RESERVATION_LIMITS));
});
