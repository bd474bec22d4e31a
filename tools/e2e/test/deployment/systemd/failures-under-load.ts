/** Counts the requests that fail while a test changes a site. */
import { join } from "node:path";
import { until } from "@x/test-support";
import type { PodNetwork } from "../../../src/pod-network.ts";
import type { Container } from "./container.ts";

/**
 * Runs `action` while each load balancer gets ten requests a second, and returns the requests that
 * failed. The load starts before the action, and ends after it.
 */
export async function failuresUnderLoad(
  network: PodNetwork,
  balancers: readonly Container[],
  action: () => Promise<unknown>,
): Promise<string[]> {
  const load = network.switch.start(
    { executable: process.execPath, words: [join(import.meta.dirname, "load.mjs")] },
    balancers.map(({ address }) => address),
  );
  const results = (): string[] => load.output().trim().split("\n");
  try {
    await until("the load has started", () => results().length > 20);
    await action();
    const count = results().length;
    await until("the load is still running", () => results().length > count + 20);
  } finally {
    load.child.kill();
    await load.ended;
  }
  const failures = results().filter((line) => line !== "ok");
  console.log(`${failures.length} of ${results().length} requests failed`);
  return failures;
}
