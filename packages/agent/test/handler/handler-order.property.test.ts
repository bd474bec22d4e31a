/** Compares the handlers with a naive model, through bursts, hangs, reloads and stops. */
import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { workload } from "@x/test-support";
import * as fc from "fast-check";
import { expect, it, vi } from "vitest";
import { handlerOrders } from "../../src/config/settings/member.ts";
import { parseHandlerSpec } from "../../src/handler/handler-spec.ts";
import { type EventKind, HandlerModel } from "../support/handler-model.ts";
import { useVirtualTime, virtualScripts } from "../support/virtual-scripts.ts";

useVirtualTime();

const filter = fc.constantFrom(
  "member-join",
  "member-failed",
  "member-join,member-failed",
  "user",
  "user,query",
  "*",
);
const filters = fc.array(filter, { minLength: 1, maxLength: 3 });
/** Few names, so that a reload often brings back a script that still has a backlog. */
const scripts = fc.shuffledSubarray(["a", "b", "c", "d"], { minLength: 3 });
const kind = fc.oneof(
  { weight: 4, arbitrary: fc.constantFrom<EventKind>("member-join", "member-failed") },
  { weight: 1, arbitrary: fc.constantFrom<EventKind>("user", "query") },
);
const step = fc.oneof(
  { weight: 8, arbitrary: fc.record({ burst: fc.array(kind, { minLength: 1, maxLength: 4 }) }) },
  { weight: 10, arbitrary: fc.record({ end: fc.nat() }) },
  { weight: 5, arbitrary: fc.record({ seconds: fc.constantFrom(1, 5, 12, 29, 60) }) },
  { weight: 5, arbitrary: fc.record({ scripts }) },
  { weight: 1, arbitrary: fc.record({ scripts, filters }) },
  { weight: 1, arbitrary: fc.record({ stop: fc.constantFrom("leave", "shutdown") }) },
);
const history = fc.array(step, { maxLength: 60, size: "max" });

it.each(handlerOrders)("starts the same runs at the same times as the model: %s", (order) => {
  const property = fc.property(fc.record({ scripts, filters }), history, async (first, steps) => {
    let layout = first;
    const specs = () => layout.filters.map((each, index) => `${each}=${layout.scripts[index]}`);
    const { runner, started, running, send, end } = virtualScripts(order, specs());
    const model = new HandlerModel(order, runner.handlers);
    const compare = (): void =>
      assert.deepEqual(started.splice(0).sort(), model.started.splice(0).sort());
    const endRun = async (index: number): Promise<void> => {
      const name = running()[index % running().length] ?? "";
      model.end(name);
      await end(name);
      compare();
    };

    let id = 0;
    for (const each of steps) {
      if ("burst" in each) {
        for (const event of each.burst) {
          send(event, ++id);
          model.add(event, id);
          compare();
        }
      } else if ("seconds" in each) {
        for (let second = 0; second < each.seconds; second += 1) {
          vi.advanceTimersByTime(1_000);
          await setImmediate();
          model.tick();
          compare();
        }
      } else if ("scripts" in each) {
        layout = { ...layout, ...each };
        runner.setHandlers(specs().flatMap(parseHandlerSpec));
        model.reload(runner.handlers);
      } else if ("stop" in each) {
        const deadlineMs = performance.now() + 10_000;
        void (each.stop === "leave"
          ? runner.finishLeave(deadlineMs)
          : runner.finish(deadlineMs, "queued"));
        await setImmediate();
        model.stop();
      } else await endRun(each.end);
      compare();
    }
    while (running().length > 0) await endRun(0);

    expect([runner.hasWaitingEvents, vi.getTimerCount()]).toEqual([false, 0]);
  });
  return fc.assert(property, {
    numRuns: workload({ local: 30, full: 1_000 }),
    plugins: [fc.afterEach(() => void vi.clearAllTimers())],
  });
});
