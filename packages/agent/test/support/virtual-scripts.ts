import { setImmediate } from "node:timers/promises";
import { afterEach, beforeEach, vi } from "vitest";
import type { HandlerOrder } from "../../src/handler/handler-order.ts";
import { HandlerRunner } from "../../src/handler/handler-runner.ts";
import { parseHandlerSpec } from "../../src/handler/handler-spec.ts";
import { type EventKind, runNamer } from "./handler-model.ts";
import { member, query, userEvent } from "./members.ts";

const SUCCESS = {
  failure: undefined,
  exitCode: 0,
  inputError: undefined,
  output: Buffer.alloc(0),
  outputBytes: 0,
  heldOutputs: [],
};

/** Runs every test of the file in virtual time. */
export function useVirtualTime(): void {
  beforeEach(
    () => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] }),
  );
  afterEach(() => void vi.useRealTimers());
}

/** A runner whose scripts hang until the test ends them. A run is named by its script and event ID. */
export function virtualScripts(
  order: HandlerOrder,
  specs: readonly string[],
  syncSnapshot?: () => Promise<void>,
) {
  const started: string[] = [];
  const warnings: string[] = [];
  const running = new Map<string, () => void>();
  const nameRun = runNamer();
  const runner = new HandlerRunner(specs.flatMap(parseHandlerSpec), {
    order,
    self: () => member({ name: "lb" }),
    log(level, text) {
      if (level === "WARN" && !text.includes("execution exceeding")) warnings.push(text);
    },
    scriptContext: () => ({ environment: {}, secrets: [] }),
    timeoutMs: 0,
    nowMs: () => performance.now(),
    syncSnapshot,
    runScript(script, { input }) {
      const name = nameRun(String(script), Number.parseInt(new TextDecoder().decode(input), 10));
      started.push(name);
      return new Promise((resolve) => running.set(name, () => resolve(SUCCESS)));
    },
  });
  return {
    runner,
    started,
    warnings,
    running: (): string[] => [...running.keys()].sort(),
    send: (kind: EventKind, id: number): void => {
      if (kind === "user") runner.handle(userEvent("deploy", String(id)));
      else if (kind === "query") runner.handle(query("load", String(id), []));
      else runner.handle({ kind, members: [member({ name: String(id) })] });
    },
    end: async (name: string): Promise<void> => {
      running.get(name)?.();
      running.delete(name);
      await setImmediate();
    },
  };
}
