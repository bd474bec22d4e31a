/** Tests the metrics that the core passes to the `measure` callback. */
import { describe, expect, it } from "vitest";
import type { SwimQuantity } from "../../src/core/metrics.ts";
import { entries, startJoin, state } from "../harness/push-pull-helpers.ts";
import { aliveOf, CoreHarness, type CoreHarnessSettings } from "../harness/core-harness.ts";

/** Creates a core with peers a, b and c and no jitter, and records its metrics. */
function measured(settings: CoreHarnessSettings = {}): {
  readonly core: CoreHarness;
  readonly valuesOf: (quantity: SwimQuantity) => readonly number[];
} {
  const values = new Map<SwimQuantity, readonly number[]>();
  const valuesOf = (quantity: SwimQuantity): readonly number[] => values.get(quantity) ?? [];
  const measure = (quantity: SwimQuantity, value: number): void =>
    void values.set(quantity, [...valuesOf(quantity), value]);
  const core = new CoreHarness({ ...settings, environment: { measure, random: () => 0 } });
  core.receive([aliveOf("a", 2), aliveOf("b", 3), aliveOf("c", 4)]);
  return { core, valuesOf };
}

function ackPings(core: CoreHarness): void {
  for (const { messages, target } of core.takeSent()) {
    const [ping] = messages;
    if (ping?.kind !== "ping") continue;
    const { sequenceNumber } = ping;
    core.receive({ kind: "ack", sequenceNumber, payload: new Uint8Array(0) }, target);
  }
}

const PROBING = { probeIntervalMs: 1_000, probeTimeoutMs: 300 } as const;
const suspicion = { kind: "suspect", incarnation: 1, node: "a", from: "b" } as const;

describe("core metrics", () => {
  it("count each new claim once", () => {
    const { core, valuesOf } = measured();
    const death = { ...suspicion, kind: "dead" } as const;

    core.receive([aliveOf("a", 2), suspicion, suspicion, death, death]);

    // The first of the four alive claims is the local member's announcement.
    expect(valuesOf("alive-accepted")).toEqual([1, 1, 1, 1]);
    expect(valuesOf("suspect-accepted")).toEqual([1]);
    expect(valuesOf("dead-accepted")).toEqual([1]);
  });

  it.each([
    [[], [1]],
    [["c", "d"], []],
  ])(
    "count a death as unconfirmed if too few peers confirm the suspicion: %j",
    (accusers, expected) => {
      const { core, valuesOf } = measured();

      core.receive([suspicion, ...accusers.map((from) => ({ ...suspicion, from }))]);
      core.advance(120_000);

      expect(core.eventNames()).toContain("member-left a");
      expect(valuesOf("unconfirmed-death")).toEqual(expected);
    },
  );

  it("record probe durations and count probes that start with degraded local health", () => {
    const { core, valuesOf } = measured(PROBING);
    core.advance(20);
    ackPings(core);
    expect(valuesOf("unhealthy-probe")).toEqual([]);

    core.receive({ ...suspicion, node: "self" });
    core.advance(1_010);
    ackPings(core);

    expect(valuesOf("probe-ms")).toEqual([20, 30]);
    expect(valuesOf("unhealthy-probe")).toEqual([1]);
  });

  it("record the duration of both successful and failed push/pulls", () => {
    const { core, valuesOf } = measured({ streamTimeoutMs: 700 });
    const { streamId } = startJoin(core);
    core.opened(streamId);
    core.advance(40);
    core.answer(streamId, state(entries(1), { isJoin: true }));

    startJoin(core);
    core.advance(1_000);

    expect(valuesOf("push-pull-ms")).toEqual([40, 700]);
  });

  it("record the member count per state whenever push/pull state is sent", () => {
    const { core, valuesOf } = measured();
    core.receive([suspicion, { kind: "dead", incarnation: 1, node: "b", from: "b" }]);

    core.dialWith(state([]));

    const states = ["alive", "suspect", "dead", "left"] as const;
    expect(states.map((name) => valuesOf(`${name}-members`))).toEqual([[2], [1], [0], [1]]);
  });
});
