import { describe, expect, it } from "vitest";
import { addressBytes, type PingMessage } from "@x/swim/wire";
import {
  aliveOf,
  endpoint,
  CoreHarness,
  type CoreHarnessSettings,
} from "../support/core-harness.ts";
import { fillTable } from "../support/gossip-helpers.ts";

const PING: PingMessage = { kind: "ping", sequenceNumber: 1, node: "self", sourceNode: "old" };

/** Regular exchanges are far away. */
function restarted(settings: CoreHarnessSettings = {}): CoreHarness {
  return new CoreHarness({ eagerGossip: true, pushPullIntervalMs: 3_600_000, ...settings });
}

/** The exchanges that begin in the second after a ping from 10.0.0.99. */
function exchangesAfter(core: CoreHarness, ping: PingMessage = PING): readonly unknown[] {
  core.receive(ping, endpoint(99));
  core.advance(1_000);
  return core.reportsOf("push-pull-started").filter(({ name }) => !name.startsWith("m"));
}

describe("a ping from an unknown sender", () => {
  it("leads to an exchange with it, if both are named", () => {
    expect(exchangesAfter(restarted())).toMatchObject([
      { name: "old", endpoint: endpoint(99), isJoin: false },
    ]);
  });

  it.each<[string, Partial<PingMessage>]>([
    ["does not name this member", { node: "" }],
    ["does not name its sender", { sourceNode: "" }],
    ["names another machine", { sourceAddress: addressBytes("10.0.0.98"), sourcePort: 7_946 }],
  ])("leads to none if it %s", (_what, more) => {
    expect(exchangesAfter(restarted(), { ...PING, ...more })).toEqual([]);
  });

  it("leads to none if news of the sender arrives meanwhile", () => {
    const core = restarted();

    core.receive([PING, aliveOf("old", 99)], endpoint(99));
    core.advance(1_000);

    expect(core.dialled()).toEqual([]);
  });

  it("leads to none outside the allowed networks", () => {
    expect(exchangesAfter(restarted({ allowedNetworks: ["10.0.0.0/29"] }))).toEqual([]);
  });

  it.each([
    [32, 1],
    [33, 0],
  ])("in a cluster of %i members leads to %i exchanges", (memberCount, exchangeCount) => {
    const core = restarted();
    fillTable(core, memberCount - 1);

    expect(exchangesAfter(core)).toHaveLength(exchangeCount);
  });
});
