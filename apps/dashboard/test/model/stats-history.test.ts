import { describe, expect, it } from "vitest";
import { StatsHistory } from "../../src/model/stats-history.ts";

const queued = (count: number) => ({ serf: { event_queue: String(count) } });

describe("StatsHistory", () => {
  it("records an outage as a single gap", () => {
    const history = new StatsHistory();
    history.read(queued(1), 1_000);
    history.interrupt();
    history.interrupt();
    history.read(queued(2), 60_000);

    expect(history.column("eventQueue")).toEqual([1, null, 2]);
  });

  it("continues from saved samples", () => {
    const [first, second] = [new StatsHistory(), new StatsHistory()];
    first.read(queued(1), 1_000);
    second.restore(first.save());
    second.read(queued(2), 5_000);

    expect(second.column("eventQueue")).toEqual([1, null, 2]);
  });

  it.each(["", "{}", "[null]", '[{"second":1,"figures":{"alive":"x"}}]'])(
    "ignores the invalid saved data %j",
    (text) => {
      const history = new StatsHistory();
      history.restore(text);

      expect(history.times).toEqual([]);
    },
  );
});
