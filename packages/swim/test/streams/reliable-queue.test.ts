import { describe, expect, it } from "vitest";
import { RELIABLE_BYTES_LIMIT } from "../../src/streams/reliable-queue.ts";
import { endpoint, CoreHarness } from "../harness/core-harness.ts";

/** Sends `count` messages to `endpoint(number)` and returns an array that collects the outcomes. */
function send(
  core: CoreHarness,
  number: number,
  count: number,
  payload = Uint8Array.of(1),
): string[] {
  const outcomes: string[] = [];
  const target = { endpoint: endpoint(number) };
  for (let index = 0; index < count; index += 1) {
    core.call(() =>
      core.swim.sendReliable(target, payload, core.nowMs, ({ failure }) =>
        outcomes.push(failure?.code ?? "sent"),
      ),
    );
  }
  return outcomes;
}

/**
 * Acts as the receiver at `endpoint(number)`: accepts and then closes each connection from the
 * core. This includes connections that the core opens for queued messages as earlier ones close.
 */
function openAll(core: CoreHarness, number: number): void {
  for (let index = 0; index < core.dialled().length; index += 1) {
    const { streamId = 0, target } = core.dialled()[index] ?? {};
    if (target?.address !== endpoint(number).address) continue;
    core.opened(streamId);
    core.call(() => core.swim.handleStream({ kind: "ended", streamId }, core.nowMs));
  }
}

describe("reliable messages", () => {
  it("are all sent, with at most 16 concurrent connections per receiver", () => {
    const core = new CoreHarness();

    const outcomes = send(core, 2, 100);

    expect(core.dialled().length).toBeLessThanOrEqual(16);
    openAll(core, 2);
    expect(outcomes).toEqual(Array(100).fill("sent"));
  });

  it("stay queued while the receiver does not read", () => {
    const core = new CoreHarness();
    const outcomes = send(core, 2, 100);

    for (let index = 0; index < core.dialled().length; index += 1)
      core.opened(core.dialled()[index]?.streamId ?? 0);

    expect(core.dialled().length).toBeLessThanOrEqual(16);
    expect(outcomes.length).toBeLessThan(16);
  });

  it("are settled by sendUntilRead only once the receiver has closed the connection", () => {
    const core = new CoreHarness();
    const target = { endpoint: endpoint(2) };
    const outcomes: unknown[] = [];
    core.call(() =>
      core.swim.sendUntilRead(target, Uint8Array.of(1), core.nowMs, (each) => outcomes.push(each)),
    );
    const streamId = core.dialled()[0]?.streamId ?? 0;

    core.opened(streamId);
    core.advance(1_000);
    expect(outcomes).toEqual([]);

    core.call(() => core.swim.handleStream({ kind: "ended", streamId }, core.nowMs));
    expect(outcomes).toEqual([{}]);
  });

  it("use at most 128 connections across all receivers", () => {
    const core = new CoreHarness();

    for (let number = 2; number < 250; number += 1) send(core, number, 1);

    expect(core.dialled()).toHaveLength(128);
    openAll(core, 2);
    expect(core.dialled()).toHaveLength(129);
  });

  it("to an unreachable host all fail within one timeout, without delaying other receivers", () => {
    const core = new CoreHarness();
    const [gone, alive] = [send(core, 2, 500), send(core, 3, 1)];

    openAll(core, 3);
    expect([gone, alive]).toEqual([[], ["sent"]]);
    core.advance(10_000);

    expect(gone).toEqual(Array(500).fill("timed-out"));
  });

  it("fail immediately while the queue is at its byte limit", () => {
    const core = new CoreHarness();
    const quarter = new Uint8Array(RELIABLE_BYTES_LIMIT / 4);

    expect(send(core, 2, 4, quarter)).toEqual(["aborted"]);
    core.advance(10_000);

    expect(send(core, 2, 3, quarter)).toEqual([]);
  });

  it("that are still queued fail on shutdown", () => {
    const core = new CoreHarness();
    const outcomes = send(core, 2, 50);

    core.call(() => core.swim.shutdown(core.nowMs));

    expect(outcomes).toEqual(Array(50).fill("aborted"));
  });

  it("are not compressed if they are large, to save CPU time", () => {
    const core = new CoreHarness();
    send(core, 2, 1, new Uint8Array(100_000));

    openAll(core, 2);

    const written = core.directives.find((directive) => directive.kind === "write-stream");
    expect(written?.bytes.length).toBeGreaterThan(100_000);
  });
});
