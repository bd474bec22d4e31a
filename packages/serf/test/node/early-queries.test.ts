import { isFullSuite } from "@x/test-support";
import { describe, expect, it, onTestFinished } from "vitest";
import type { StartSerfOptions } from "@x/serf/node";
import { createTestNetwork } from "@x/serf/testing";
import { defineQuery } from "@x/serf/typed";

const job = defineQuery<number, null>("job");

async function setUp(options: StartSerfOptions = {}) {
  const network = createTestNetwork({ latencyMs: 1 });
  onTestFinished(() => network[Symbol.asyncDispose]());
  const [peer, serf] = await network.startCluster(["peer", "late"], options);
  const ask = (value: number, timeoutMs = 5_000) =>
    job.ask(peer, value, { filterNodes: ["late"], timeoutMs });
  /** Registers a handler after a second, and returns the requests that it gets. */
  const handleLate = async (): Promise<number[]> => {
    const handled: number[] = [];
    await network.advance(1_000);
    void job.answer(serf, (value) => {
      handled.push(value);
      return null;
    });
    await network.advance(100);
    return handled;
  };
  return { network, serf, ask, handleLate };
}

describe("a query that precedes its handler", () => {
  it("is handled once, and only within its deadline", async () => {
    const { ask, handleLate } = await setUp();

    ask(1, 500);
    ask(2);

    expect([await handleLate(), await handleLate()]).toEqual([[2], []]);
  });

  it("reaches the first consumer of events() with its remaining time", async () => {
    const { ask, network, serf } = await setUp();
    ask(1);
    await network.advance(1_001);

    const { value } = await serf.events()[Symbol.asyncIterator]().next();

    expect(value).toMatchObject({ name: "job", timeoutMs: expect.closeTo(4_000, -2) });
  });

  it("is not replayed if onEvent has responded", async () => {
    const { ask, handleLate } = await setUp({
      onEvent: (event) => event.kind === "query" && event.respond(""),
    });

    ask(1);

    expect(await handleLate()).toEqual([]);
  });

  it.runIf(isFullSuite())("is evicted by 1,024 newer queries", async () => {
    const { ask, handleLate } = await setUp();

    for (let value = 0; value <= 1_024; value += 1) ask(value);

    expect(await handleLate()).toHaveLength(1_024);
  });

  it("is not held by a member that started over a minute ago", async () => {
    const { ask, handleLate, network } = await setUp();
    await network.advance(61_000);

    ask(1);

    expect(await handleLate()).toEqual([]);
  });
});
