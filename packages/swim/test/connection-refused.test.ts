import { describe, expect, it } from "vitest";
import { aliveOf, CoreHarness, type CoreHarnessSettings } from "./harness/core-harness.ts";

const PROBE_MS = 1_000;

/**
 * Creates a core in a five-member cluster and advances until its first direct ping has timed out
 * and the TCP fallback ping has started.
 */
function probing(settings: CoreHarnessSettings = {}) {
  const core = new CoreHarness({ probeIntervalMs: PROBE_MS, pushPullIntervalMs: 0, ...settings });
  for (const [index, name] of ["a", "b", "c", "d"].entries())
    core.receive(aliveOf(name, index + 2));
  while (core.dialled().length === 0) core.advance(1);
  const [{ streamId }] = core.dialled() as [ReturnType<CoreHarness["dialled"]>[number]];
  const [request] = core.takeMessages().filter((message) => message.kind === "indirect-ping");
  const { node: name = "", sequenceNumber = 0 } = request ?? {};
  const failure = { code: "refused", message: "connection refused" } as const;
  const refuse = (): void =>
    core.call(() => core.swim.handleStream({ kind: "failed", streamId, failure }, core.nowMs));
  const ack = (): void => core.receive({ kind: "ack", sequenceNumber, payload: new Uint8Array(0) });
  return { core, name, refuse, ack };
}

/**
 * Returns how long the probed member stays suspect before it is declared dead. Two peers confirm
 * the suspicion `delayMs` after it starts.
 */
function suspicionMs({ core, name }: ReturnType<typeof probing>, delayMs = 0): number {
  while (core.swim.member(name)?.state === "alive") core.advance(1);
  const startMs = core.nowMs;
  core.advance(delayMs);
  for (const from of ["x", "y"])
    core.receive({ kind: "suspect", incarnation: 1, node: name, from });
  while (core.swim.member(name)?.state === "suspect") core.advance(10);
  return core.nowMs - startMs;
}

describe("a refused connection", () => {
  it("does not shorten the timeout for indirect pings", () => {
    const { ack, core, name, refuse } = probing();

    refuse();
    core.advance(PROBE_MS / 2 - 5);
    ack();
    core.advance(10);

    expect(core.reportsOf("probe-failed")).toEqual([]);
    expect(core.swim.member(name)?.state).toBe("alive");
  });

  it("halves the timeout of a fully confirmed suspicion, unless believeRefusals is off", () => {
    const [silent, refused, ignored] = [probing(), probing(), probing({ believeRefusals: false })];

    refused.refuse();
    ignored.refuse();

    expect([silent, refused, ignored].map((each) => suspicionMs(each))).toEqual([
      4_000, 2_000, 4_000,
    ]);
  });

  it.each([
    [1_400, 2_000],
    [1_900, 2_400],
    [5_000, 5_500],
  ])(
    "leaves the suspect half a probe interval to refute after confirmations at %i ms",
    (delayMs, expectedMs) => {
      const refused = probing();

      refused.refuse();

      expect(suspicionMs(refused, delayMs)).toBe(expectedMs);
    },
  );

  it("still worsens the health score if no relay responds, since a local firewall may be the cause", () => {
    const { core, refuse } = probing();

    refuse();
    core.advance(PROBE_MS / 2);

    expect(core.swim.healthScore).toBe(3);
  });

  it("does not worsen the health score if there are no relays", () => {
    const { core, refuse } = probing({ indirectPingCount: 0 });

    refuse();
    core.advance(PROBE_MS / 2);

    expect([core.reportsOf("probe-failed").length, core.swim.healthScore]).toEqual([1, 0]);
  });
});

it.each([true, false])(
  "the released option checkSuspects: %s is accepted, and nobody is pinged",
  (checkSuspects) => {
    const core = new CoreHarness({ probeIntervalMs: 3_600_000, checkSuspects });
    for (const [index, name] of ["a", "b", "c"].entries()) core.receive(aliveOf(name, index + 2));

    core.receive({ kind: "suspect", incarnation: 1, node: "a", from: "b" });

    expect(core.swim.member("a")?.state).toBe("suspect");
    expect(core.takeMessages().filter(({ kind }) => kind === "ping")).toEqual([]);
  },
);
