/** Draws histories, and compares tabs that have polled the recorder at different moments. */
import { Catalogue } from "@x/services";
import { ClusterHistory } from "@x/services/internal";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Timeline } from "../../src/model/timeline.ts";

const step = fc.record({
  kind: fc.constantFrom(
    "alive",
    "alive",
    "failed",
    "failed",
    "user",
    "user",
    "flood",
    "load",
    "pause",
    "restart",
  ),
  name: fc.constantFrom("a", "b", "c"),
  waitMs: fc.constantFrom(1, 900, 9_000, 40_000),
  isPolled: fc.boolean(),
});
/** Two floods overflow the queue of messages, and a few runs of `load` that of tag changes. */
const FLOOD = { count: 150, text: "x".repeat(500) };

class Tab {
  readonly timeline = new Timeline();
  #cursor = "";

  poll(history: ClusterHistory): this {
    const page = history.after(this.#cursor);
    this.#cursor = page.cursor;
    this.timeline.apply(page);
    return this;
  }
}

describe("Timeline", () => {
  it("is the same in a tab that stayed open, one that was suspended, and a new one", async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 30, size: "max" }), (steps) => {
        const [catalogue, open, suspended] = [new Catalogue(), new Tab(), new Tab()];
        let nowMs = 0;
        let history = new ClusterHistory(catalogue, "agent", nowMs);
        catalogue.subscribe(({ members }) => history.observe(members, nowMs));
        for (const { kind, name, waitMs, isPolled } of steps) {
          nowMs += waitMs;
          if (kind === "restart") history = new ClusterHistory(catalogue, "agent", nowMs);
          else if (kind === "user") history.addMessage({ kind, name, payload: "" }, nowMs);
          else if (kind === "pause") history.addPause(nowMs - waitMs, nowMs);
          else if (kind === "load") {
            for (let count = 0; count < FLOOD.count; count += 1) {
              const tags = { [FLOOD.text]: String(count) };
              catalogue.update({ members: [{ name, status: "alive", tags }] }, nowMs);
            }
          } else if (kind === "flood") {
            for (let count = 0; count < FLOOD.count; count += 1)
              history.addMessage({ kind: "query", name: FLOOD.text, payload: FLOOD.text }, nowMs);
          } else catalogue.update({ members: [{ name, status: kind, tags: {} }] }, nowMs);
          open.poll(history);
          if (isPolled) suspended.poll(history);
        }

        const [fresh, ...others] = [new Tab(), open, suspended].map((tab) => {
          const { entries, extent, watchedSinceMs } = tab.poll(history).timeline;
          return { entries, extent, watchedSinceMs };
        });

        expect(others).toEqual([fresh, fresh]);
      }),
    );
  });
});
