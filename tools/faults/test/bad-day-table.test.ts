import { expect, it } from "vitest";
import { badDayTable, type Outcome } from "../src/bad-day/bad-day-table.ts";

function outcome(product: string, failedCount: number, seconds: number): Outcome {
  const dns = { sentCount: 500, failedCount, lastFailureMs: seconds * 1_000 };
  const haproxy = { sentCount: 500, failedCount: 0, lastFailureMs: 0 };
  const routes = product === "ours" ? { haproxy, dns } : { dns };
  return { product, disturbance: "killed", routes, extras: { gone: seconds } };
}

it("shows the worst run of each route that a product has, and the range of each figure", () => {
  const outcomes = [outcome("ours", 9, 0.5), outcome("ours", 20, 1.25), outcome("Consul", 7, 0.4)];

  expect(badDayTable(outcomes).map((line) => line.replaceAll(/([ -])\1+/g, "$1"))).toEqual([
    "| failed requests, time until the last | ours, HAProxy | ours, DNS | Consul, DNS |",
    "| - | -: | -: | -: |",
    "| killed | 0 of 500 | 20, 1.3 s | 7, 0.4 s |",
    "",
    "| figure | ours | Consul |",
    "| - | -: | -: |",
    "| gone | 0.5 to 1.3 | 0.4 |",
  ]);
});
