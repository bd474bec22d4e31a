import { expect, it } from "vitest";
import { requestTable, type Outcome } from "../src/fault-injection/request-table.ts";

function outcome(product: string, failedCount: number, seconds: number): Outcome {
  const dns = { sentCount: 500, failedCount, lastFailureMs: seconds * 1_000 };
  const haproxy = { sentCount: 500, failedCount: 0, lastFailureMs: 0 };
  const routes = product === "ours" ? { haproxy, dns } : { dns };
  return {
    product,
    disturbance: "killed",
    routes,
    extras: product === "ours" ? { reloads: failedCount } : {},
  };
}

it("shows the worst run for each of a product's routes, and the highest reload count", () => {
  const outcomes = [outcome("ours", 9, 0.5), outcome("ours", 20, 1.25), outcome("Consul", 7, 0.4)];

  expect(requestTable(outcomes).map((line) => line.replaceAll(/([ -])\1+/g, "$1"))).toEqual([
    "| Scenario | ours, HAProxy | ours, DNS | Consul, DNS |",
    "| - | -: | -: | -: |",
    "| killed | 0 of 500 | 20 in 1.3 s | 7 in 0.4 s |",
    "",
    "HAProxy reloads while the service was flapping: 20 (ours).",
  ]);
});

it("omits the time of the last failure from untimed rows", () => {
  expect(requestTable([outcome("Consul", 7, 0.4)], ["killed"]).at(-1)).toMatch(/ 7 \|$/);
});
