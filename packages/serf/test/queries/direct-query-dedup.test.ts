/** Tests that a direct query runs at most once, however late a duplicate arrives. */
import type { RecoveredState } from "@x/serf";
import { describe, expect, it } from "vitest";
import { DIRECT_FLAGS } from "../../src/queries/direct-query.ts";
import { REORDER_WINDOW_MS } from "../../src/queries/direct-query-dedup.ts";
import { SESSION_LIMIT } from "../../src/wire/session-codec.ts";
import { Cluster } from "../support/cluster.ts";
import { MemorySnapshot } from "../support/memory-snapshot.ts";
import { SerfParts } from "../support/serf-parts.ts";

class Receiver extends SerfParts {
  /**
   * Receives one direct query for each sequence number in `numbers`. A 0 stands for a query that
   * has no sequence number.
   */
  hear(numbers: readonly number[], sessionId = 7, lamportTime = 1n): this {
    for (const number of numbers) {
      this.receive({
        kind: "query",
        lamportTime,
        id: number,
        address: new Uint8Array([10, 0, 0, 9]),
        port: 7_946,
        sourceNode: "asker",
        filters: undefined,
        flags: DIRECT_FLAGS,
        relayFactor: 0,
        timeoutNs: 1_000_000_000n,
        name: String(number),
        payload: undefined,
        eventId: number === 0 ? undefined : { sessionId, number },
      });
    }
    return this;
  }

  get ran(): string {
    return this.events.map((event) => ("name" in event ? event.name : "")).join();
  }
}

describe("a direct query", () => {
  it("runs once despite reordering and duplicates that arrive hours later", () => {
    const receiver = new Receiver().hear([3, 1, 3]).advance(REORDER_WINDOW_MS).hear([9, 2, 1]);

    receiver.advance(10_000_000).hear([10, 1, 2, 3, 9, 10]).hear([1], 8);

    expect(receiver.ran).toBe("3,1,9,2,10,1");
  });

  it("is rejected if its sequence number is below an expired or evicted number", () => {
    const old = new Receiver()
      .hear([5])
      .advance(REORDER_WINDOW_MS + 1)
      .hear([7, 4, 6]);
    const full = new Receiver({ options: { queryBufferLimit: 2 } }).hear([5, 7, 8, 4, 5, 6]);

    expect([old.ran, full.ran]).toEqual(["5,7,6", "5,7,8,6"]);
  });

  it("from an unknown sender has the same age limit as a gossiped query", () => {
    const receiver = new Receiver().hear([1]);
    receiver.context.witness("query", 600n);

    receiver.hear([2]).hear([3], 8).hear([4], 9, 100n);

    expect(receiver.ran).toBe("1,2,4");
    expect(receiver.reported("message-outdated")).toMatchObject([{ name: "3" }]);
  });

  it("is rejected as too old if its sender's session may have been evicted", () => {
    const receiver = new Receiver().hear([1]);
    receiver.context.witness("query", 4n);
    receiver.hear([2], 7, 5n);
    for (let sessionId = 100; sessionId < 100 + SESSION_LIMIT; sessionId += 1)
      receiver.hear([9], sessionId, 5n);
    receiver.events.length = 0;

    expect(receiver.hear([1]).hear([3], 7, 5n).ran).toBe("3");
  });

  it("does not run again after a restart from the snapshot", () => {
    const snapshot = new MemorySnapshot();
    const start = (recovered: RecoveredState): Receiver =>
      new Receiver({ environment: { recovered, snapshot: snapshot.open() } });
    start(snapshot.recover()).hear([2, 1]);

    expect(start(snapshot.recover()).hear([1, 2, 3]).ran).toBe("3");
  });

  it("without a sequence number is deduplicated by Lamport time, as in HashiCorp Serf", () => {
    const receiver = new Receiver().hear([0, 0]).advance(600_000).hear([0]);

    expect([receiver.ran, receiver.hear([0], 7, 2n).ran]).toEqual(["0", "0,0"]);
  });

  it("is not retransmitted over a connection that opens after the query has ended", () => {
    const received: number[] = [];
    const cluster = new Cluster({
      seed: 1,
      memberCount: 2,
      network: { latency: { kind: "uniform", minMs: 100, maxMs: 100 } },
      environmentOf: (name) => ({
        measure(quantity, bytes) {
          if (name === "m1" && quantity === "message-received-bytes" && bytes > 500)
            received.push(bytes);
        },
      }),
    }).form();
    cluster.simulation.runFor(5_000);
    const query = cluster.call("m0", (core, nowMs) =>
      core.query("slow", new Uint8Array(5_000), { filterNodes: ["m1"] }, {}, nowMs),
    );

    cluster.simulation.runFor(250);
    cluster.call("m0", () => query.close());
    cluster.simulation.runFor(20_000);

    expect(received).toHaveLength(1);
  });
});
