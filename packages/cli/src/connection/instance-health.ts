/** Polls and formats the health of local instances, for `serf register` and `serf drain -off`. */
import { setTimeout as delay } from "node:timers/promises";
import { escapeControls } from "@x/support";
import type { OwnInstance, ServiceCalls } from "@x/services";
import { covers, quoteIfNeeded } from "@x/services/internal";

const POLL_MS = 200;

/** The local member's instances, drains and health checks. */
export type LocalList = Awaited<ReturnType<ServiceCalls["list"]>>;

/** The health of an instance, as reported by the agent that hosts it. */
interface InstanceState {
  readonly id: string;
  readonly state: OwnInstance["state"] | "pending" | "no longer registered";
  readonly isDrained: boolean;
  /** The output of each health check that is not passing, including the member's checks. */
  readonly outputs: readonly string[];
}

/**
 * Calls `read` at least once, and repeats it until its result is settled or `waitMs` elapses.
 *
 * @returns the latest result.
 */
export async function poll<Result>(
  read: (remainingMs: number) => Promise<Result>,
  isSettled: (result: Result) => boolean,
  waitMs: number,
): Promise<Result> {
  const deadlineMs = performance.now() + waitMs;
  for (;;) {
    const result = await read(deadlineMs - performance.now());
    const remainingMs = deadlineMs - performance.now();
    if (isSettled(result) || remainingMs <= 0) return result;
    await delay(Math.min(POLL_MS, remainingMs));
  }
}

/**
 * Polls until all instances are passing, an instance is deregistered, or `waitMs` elapses.
 *
 * @returns the latest state of each instance.
 */
export function awaitPassing(
  services: Pick<ServiceCalls, "list">,
  ids: readonly string[],
  waitMs: number,
): Promise<readonly InstanceState[]> {
  return poll(
    async () => statesOf(await services.list(), ids),
    (states) =>
      states.every(({ state }) => state === "passing") ||
      states.some(({ state }) => state === "no longer registered"),
    waitMs,
  );
}

/** Formats an instance's state, for example `green is critical: connection refused`. */
export function stateLine({ id, state, isDrained, outputs }: InstanceState): string {
  const details = outputs.length === 0 ? "" : `: ${outputs.join("; ").replaceAll(/\s+/g, " ")}`;
  return escapeControls(
    `${quoteIfNeeded(id)} is ${state}${isDrained ? " and drained" : ""}${details}`,
  );
}

/** Looks up the state of each instance. */
export function statesOf(
  { instances, drains, memberChecks = [] }: LocalList,
  ids: readonly string[],
): InstanceState[] {
  return ids.map((id) => {
    const instance = instances.find((each) => each.id === id);
    if (instance === undefined)
      return { id, state: "no longer registered", isDrained: false, outputs: [] };
    const outputs = [...instance.checks, ...memberChecks]
      .filter(({ state }) => state !== "passing")
      .map(({ output }) => output.trim())
      .filter((text) => text !== "");
    if (instance.heldUntilMs !== undefined) {
      const seconds = Math.max(1, Math.ceil((instance.heldUntilMs - Date.now()) / 1_000));
      outputs.push(`flap damping holds it for another ${seconds}s`);
    }
    return {
      id,
      state: instance.isPending ? "pending" : instance.state,
      isDrained: drains.some((drain) => covers(drain, instance)),
      outputs,
    };
  });
}
