/** What the checks say of instances that were just registered. */
import { setTimeout as delay } from "node:timers/promises";
import { harmless } from "@x/agent/formats/internal";
import type { OwnInstance, ServiceCalls } from "@x/agent/services";
import { covers, quoteIfNeeded } from "@x/agent/services/internal";

const POLL_MS = 200;

/** One instance, as its own agent sees it. */
export interface InstanceState {
  readonly id: string;
  readonly state: OwnInstance["state"] | "no longer registered";
  readonly isDrained: boolean;
  /** Of the checks that do not pass. */
  readonly outputs: readonly string[];
}

/** @returns the states when all instances pass, when one is gone, or when the time is over. */
export async function awaitPassing(
  services: ServiceCalls,
  ids: readonly string[],
  waitMs: number,
): Promise<readonly InstanceState[]> {
  const deadlineMs = performance.now() + waitMs;
  for (;;) {
    const leftMs = deadlineMs - performance.now();
    const states = statesOf(await services.list(), ids);
    const isSettled =
      states.every(({ state }) => state === "passing") ||
      states.some(({ state }) => state === "no longer registered");
    if (isSettled || leftMs <= 0) return states;
    await delay(Math.min(POLL_MS, leftMs));
  }
}

/** Such as `green is critical: connection refused`. */
export function stateLine({ id, state, isDrained, outputs }: InstanceState): string {
  const why = outputs.length === 0 ? "" : `: ${outputs.join("; ").replaceAll(/\s+/g, " ")}`;
  return harmless(`${quoteIfNeeded(id)} is ${state}${isDrained ? " and drained" : ""}${why}`);
}

function statesOf(
  { instances, drains }: Awaited<ReturnType<ServiceCalls["list"]>>,
  ids: readonly string[],
): InstanceState[] {
  return ids.map((id) => {
    const instance = instances.find((each) => each.id === id);
    const troubled = instance?.checks.filter(({ state }) => state !== "passing") ?? [];
    return {
      id,
      state: instance?.state ?? "no longer registered",
      isDrained: instance !== undefined && drains.some((drain) => covers(drain, instance)),
      outputs: troubled.map(({ output }) => output.trim()).filter((text) => text !== ""),
    };
  });
}
