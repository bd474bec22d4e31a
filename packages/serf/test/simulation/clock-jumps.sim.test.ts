/**
 * Tests that a member that sends extreme Lamport times cannot stop current or future members from
 * exchanging events and queries.
 */
import { expect, it } from "vitest";
import { MAX_UNCHECKED_TIME, MAX_LAMPORT_TIME, STEP_LIMIT } from "../../src/core/lamport-clock.ts";
import { encodeSerfMessage } from "../../src/wire/message-codec.ts";
import { QueryFlag } from "../../src/wire/message.ts";
import { Cluster } from "../support/cluster.ts";

const TIMES = {
  "two jumps": [200_000_000_000_000n, 400_000_000_000_000n],
  "the last time": [MAX_LAMPORT_TIME - 1n, MAX_LAMPORT_TIME],
  "powers of two": Array.from({ length: 24 }, (_, index) => 2n ** BigInt(40 + index)),
  "the longest steps": Array.from(
    { length: 30 },
    (_, index) => MAX_UNCHECKED_TIME + BigInt(index) * STEP_LIMIT,
  ),
};

/** Sends a bogus Lamport time from `m0` to `m1`, in messages or in a push/pull state. */
function sendTime(cluster: Cluster, way: string, lamportTime: bigint): void {
  const target = cluster.core("m1").localMember;
  const clocks = { lamportTime, eventLamportTime: lamportTime, queryLamportTime: lamportTime };
  const lists = { statusTimes: undefined, leftMembers: undefined, events: undefined };
  const plain = { lamportTime, name: "faulty", payload: undefined };
  const requester = { id: 1, address: undefined, port: 1, sourceNode: "m0", filters: undefined };
  cluster.call("m0", ({ swim }, nowMs) => {
    if (way === "states") {
      const state = encodeSerfMessage({ kind: "push-pull", ...clocks, ...lists });
      return swim.sendState(target, state, nowMs, () => {});
    }
    for (const message of [
      encodeSerfMessage({ kind: "user-event", ...plain, coalesce: false }),
      encodeSerfMessage({
        kind: "query",
        ...plain,
        ...requester,
        flags: 0,
        relayFactor: 0,
        timeoutNs: 1n,
      }),
      encodeSerfMessage({ kind: "join", lamportTime, node: "m0" }),
    ]) {
      swim.sendBestEffort(target, message, nowMs);
    }
  });
  cluster.simulation.runFor(500);
}

/** Sends an event and a query from each member, and returns how many each member received. */
function exchangeMessages(cluster: Cluster, names: readonly string[]): readonly number[] {
  cluster.told.length = 0;
  for (const name of names) {
    cluster.call(name, (core, nowMs) => {
      core.userEvent("hello", name, { coalesce: false }, nowMs);
      core.query("hello", name, {}, {}, nowMs);
    });
    cluster.simulation.runFor(500);
  }
  const hellos = cluster.told.filter(({ event }) => "name" in event && event.name === "hello");
  return names.map((name) => hellos.filter((observed) => observed.name === name).length);
}

const cases = Object.entries(TIMES).flatMap(([title, times]) =>
  ["messages", "states"].map((way) => ({ title, times, way })),
);

it.each(cases)(
  "events, queries and force-leave still work after $title in $way",
  ({ times, way }) => {
    const cluster = new Cluster({ seed: 1, memberCount: 3 }).form();
    for (const time of times) sendTime(cluster, way, time);
    cluster.simulation.crash("m0");
    cluster.simulation.runFor(35_000);

    cluster.add("later");
    cluster.join("later", "m2");
    cluster.simulation.runFor(1_000);
    cluster.call("later", (core, nowMs) =>
      core.forceLeave("m0", { prune: false }, nowMs, () => {}),
    );

    expect(exchangeMessages(cluster, ["later", "m1", "m2"])).toEqual([6, 6, 6]);
    expect(cluster.status("m1", "m0")).toBe("left");
    const reports = cluster.reports.map(({ report }) =>
      "code" in report ? report.code : report.kind,
    );
    expect(reports).toContain(
      times.every((time) => time > MAX_UNCHECKED_TIME) ? "clock-jump" : "clock-jumped",
    );
    expect(reports).not.toContain("events-lost");
  },
);

it("a snapshot with the maximum Lamport time does not isolate its member", () => {
  const cluster = new Cluster({ seed: 1, memberCount: 2 }).form();
  const time = MAX_LAMPORT_TIME;
  const clocks = { lamportTime: time, eventLamportTime: time, queryLamportTime: time };

  cluster.add("later", {
    recovered: { alive: new Map([["m0", "10.0.0.1:7946"]]), failed: new Map(), ...clocks },
  });
  cluster.simulation.runFor(1_000);

  expect(exchangeMessages(cluster, ["later", "m0", "m1"])).toEqual([6, 6, 6]);
});

it.each([MAX_UNCHECKED_TIME + 1n, MAX_UNCHECKED_TIME + STEP_LIMIT])(
  "a no-broadcast query with Lamport time %i does not isolate its receiver",
  (lamportTime) => {
    const cluster = new Cluster({ seed: 1, memberCount: 3 }).form();
    const requester = { id: 1, address: undefined, port: 1, sourceNode: "m0", filters: undefined };
    const how = { flags: QueryFlag.noBroadcast, relayFactor: 0, timeoutNs: 1n };
    const what = { lamportTime, name: "faulty", payload: undefined };
    const query = encodeSerfMessage({ kind: "query", ...what, ...requester, ...how });

    cluster.call("m0", ({ swim }, nowMs) =>
      swim.sendBestEffort(cluster.core("m1").localMember, query, nowMs),
    );
    cluster.simulation.runFor(500);

    expect(exchangeMessages(cluster, ["m0", "m2", "m1"])).toEqual([6, 6, 6]);
  },
);
