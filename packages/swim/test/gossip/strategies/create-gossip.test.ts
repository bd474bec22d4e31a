import { expect, it } from "vitest";
import { createContext } from "../../../src/core-context.ts";
import { createGossip } from "../../../src/gossip/strategies/create-gossip.ts";
import { resolveSwimOptions } from "../../../src/option-defaults.ts";
import { endpoint } from "../../harness/core-harness.ts";

it.each([
  { eagerGossip: true, isOwn: false, lastBurstMs: 7 },
  { eagerGossip: true, isOwn: true, lastBurstMs: -Infinity },
  { eagerGossip: false, isOwn: false, lastBurstMs: -Infinity },
])("only eager gossip detects bursts, and only in updates about other members: %j", (row) => {
  const { eagerGossip, isOwn, lastBurstMs } = row;
  const options = resolveSwimOptions({ name: "self", advertiseEndpoint: endpoint(1), eagerGossip });
  const context = createContext(options, { random: () => 0, fillRandom() {} }, {});
  const { strategy } = createGossip(context, () => {});

  for (let count = 0; count < 20; count += 1) {
    strategy.updateQueued({ row: 0, payload: Uint8Array.of(1), isOwn, topic: "join" }, 7);
  }

  expect(strategy.lastBurstMs).toBe(lastBurstMs);
});

it.each([
  { topic: "join", count: 20, memberCount: 100, callCount: 1 },
  { topic: "join", count: 20, memberCount: 30, callCount: 0 },
  { topic: "join", count: 20, memberCount: 250, callCount: 0 },
  { topic: "update", count: 100, memberCount: 100, callCount: 0 },
  { topic: "change", count: 100, memberCount: 100, callCount: 0 },
  { topic: "suspicion", count: 4, memberCount: 250, callCount: 0 },
  { topic: "suspicion", count: 20, memberCount: 250, callCount: 0 },
] as const)("a large cluster catches up once after a mass join: %j", (row) => {
  const { callCount, count, memberCount, topic } = row;
  const options = resolveSwimOptions({ name: "self", advertiseEndpoint: endpoint(1) });
  const context = createContext(options, { random: () => 0, fillRandom() {} }, {});
  const none = new Uint8Array(0);
  for (let number = 0; number < memberCount; number += 1) {
    const address = Uint8Array.of(10, 0, 0, number);
    context.table.add(`m${number}`, { address, port: 7_946, meta: none, versions: none });
  }
  const callsMs: number[] = [];
  const { strategy } = createGossip(context, (nowMs) => callsMs.push(nowMs));

  for (let nowMs = 0; nowMs < count; nowMs += 1) {
    strategy.updateQueued({ row: 0, payload: Uint8Array.of(1), isOwn: false, topic }, nowMs);
  }

  expect(callsMs).toHaveLength(callCount);
});
