/**
 * Tests that events and direct queries fall back to another transport on networks that block their
 * usual path, for example UDP.
 */
import type { LinkRule } from "@x/simulator";
import { describe, expect, it } from "vitest";
import { CONNECTIONS_PER_SECOND } from "../../src/events/pending-repair-requests.ts";
import { Cluster, type ClusterSetup } from "../support/cluster.ts";

const NO_UDP: LinkRule = { from: "all", to: "all", datagramLossRatio: 1 };
const NO_PUSH_PULL = { swim: { pushPullIntervalMs: 0 } };

/** Forms a cluster whose members respond to every query. */
function formed(setup: Partial<ClusterSetup> = {}): Cluster {
  const cluster = new Cluster({
    seed: 1,
    memberCount: 4,
    onEvent: (_name, event) => void (event.kind === "query" && event.respond("here")),
    ...setup,
  });
  cluster.form().simulation.runFor(5_000);
  return cluster;
}

/** Sends events with 300 incompressible bytes each, and returns their names. */
function send(cluster: Cluster, sender: string, count: number, coalesce = false): string[] {
  const random = cluster.simulation.randomFor("payloads");
  return Array.from({ length: count }, (_, index) => {
    const [name, payload] = [`deploy ${index}`, new Uint8Array(300)];
    random.fill(payload);
    cluster.call(sender, (core, nowMs) => core.userEvent(name, payload, { coalesce }, nowMs));
    return name;
  });
}

describe("with UDP blocked", () => {
  it("push/pull preserves the coalesce flag of an event", () => {
    const cluster = formed({ memberCount: 2 });
    cluster.simulation.impair(NO_UDP);

    send(cluster, "m0", 1, true);
    cluster.simulation.runUntil(() => cluster.userEvents("m1").length > 0, { withinMs: 31_000 });

    expect(cluster.told.at(-1)).toMatchObject({ name: "m1", event: { coalesce: true } });
  });

  it("anti-entropy delivers the events that do not fit in a push/pull", () => {
    const cluster = formed({ memberCount: 2 });
    cluster.simulation.impair(NO_UDP);

    const sent = send(cluster, "m0", 700);
    cluster.simulation.runFor(45_000);

    expect(cluster.userEvents("m1")).toEqual(sent);
  });

  it("push/pull preserves an event's age, so a member that joined later does not receive it", () => {
    const cluster = formed({ memberCount: 2, ...NO_PUSH_PULL });
    const { simulation } = cluster;
    const exchange = (name: string): void => {
      cluster.call(name, (core, nowMs) => core.swim.refreshState(nowMs, () => {}));
      simulation.runFor(5_000);
    };
    simulation.impair(NO_UDP);
    const sent = send(cluster, "m0", 2);
    simulation.runFor(20_000);
    cluster.add("late");
    cluster.join("late", "m1");
    simulation.impair({ from: ["late"], to: ["m0"], connections: "refused" });
    simulation.runFor(1_000);

    cluster.call("m0", (core, nowMs) => core.swim.refreshState(nowMs, () => {}));
    simulation.runFor(100);
    for (let count = 0; count < 4; count += 1) exchange("late");

    expect([cluster.userEvents("m1"), cluster.userEvents("late")]).toEqual([sent, []]);
  });

  it("a leaving member hands off its events", () => {
    const cluster = formed({ memberCount: 2, ...NO_PUSH_PULL });
    cluster.simulation.impair(NO_UDP);
    const unsent: number[] = [];

    const sent = send(cluster, "m1", 3);
    cluster.call("m1", (core, nowMs) =>
      core.leave(
        nowMs,
        () => {},
        (count) => unsent.push(count),
      ),
    );
    cluster.simulation.runFor(6_000);

    expect([cluster.userEvents("m0"), unsent]).toEqual([sent, []]);
  });
});

it.each<[string, Partial<LinkRule>]>([
  ["long datagrams are dropped", { dropsDatagram: (bytes) => bytes > 1_200 }],
  ["a member accepts no connections", { connections: "dropped" }],
])("missed events are recovered within seconds when %s", (_, fault) => {
  for (const count of [4, 40]) {
    const cluster = formed(NO_PUSH_PULL);
    cluster.simulation.impair({ from: "all", to: ["m1"], ...fault });
    cluster.simulation.impair({ ...NO_UDP, to: ["m1"] }).forMs(4_000);

    const sent = send(cluster, "m0", count);
    cluster.simulation.runFor(10_000);

    expect(cluster.userEvents("m1")).toEqual(sent);
  }
});

it("connection attempts are rate-limited while missing events cannot be fetched", () => {
  const cluster = formed(NO_PUSH_PULL);
  const { simulation } = cluster;
  simulation.impair({ ...NO_UDP, from: ["m0"] }).forMs(2_000);
  send(cluster, "m0", 3);
  simulation.runFor(2_000);
  // Let only small datagrams from m0 through, and block TCP connections to it. Its peers then learn
  // that the events exist, but cannot fetch them from m0.
  simulation.impair({ from: ["m0"], to: "all", dropsDatagram: (bytes) => bytes > 300 });
  simulation.impair({ from: "all", to: ["m0"], connections: "dropped" });
  const before = simulation.traffic("m1").streamsDialled;

  simulation.runFor(30_000);

  const dialledCount = simulation.traffic("m1").streamsDialled - before;
  expect(dialledCount).toBeGreaterThan(0);
  expect(dialledCount).toBeLessThanOrEqual(2 + 30 * CONNECTIONS_PER_SECOND);
});

it("events need no TCP connection on a healthy network", () => {
  const cluster = formed(NO_PUSH_PULL);
  const before = cluster.simulation.traffic().streamsDialled;

  for (const sender of cluster.names) {
    send(cluster, sender, 2);
    cluster.simulation.runFor(3_000);
  }

  expect(cluster.simulation.traffic().streamsDialled).toBe(before);
});

describe("a direct query runs once and gets a response", () => {
  const there: LinkRule = { from: ["m0"], to: ["m1"], lossRatio: 1 };
  const back: LinkRule = { from: ["m1"], to: ["m0"], lossRatio: 1 };

  it.each<[string, LinkRule[]]>([
    ["only TCP gets through", [NO_UDP]],
    ["the request path is blocked", [there]],
    ["the response path is blocked", [back]],
    ["both paths are blocked", [there, back]],
  ])("when %s", (_, rules) => {
    const cluster = formed();
    for (const rule of rules) cluster.simulation.impair(rule);
    const received: string[] = [];
    const listener = {
      handleAck: (from: string) => received.push(`ack ${from}`),
      handleResponse: (from: string) => received.push(`answer ${from}`),
    };

    cluster.call("m0", (core, nowMs) =>
      core.query("where", "", { filterNodes: ["m1"], ack: true }, listener, nowMs),
    );
    cluster.simulation.runFor(5_000);

    expect(received.toSorted()).toEqual(["ack m1", "answer m1"]);
    expect(cluster.told.filter(({ event }) => event.kind === "query")).toMatchObject([
      { name: "m1" },
    ]);
  });
});
