import { expect, it } from "vitest";
import { createContext } from "../../../src/core-context.ts";
import { createGossip } from "../../../src/gossip/spread/create-gossip.ts";
import { resolveSwimOptions } from "../../../src/option-defaults.ts";
import { endpoint } from "../../support/lone-core.ts";

it.each([
  { eagerGossip: true, isOwn: false, manyChangesMs: 7 },
  { eagerGossip: true, isOwn: true, manyChangesMs: -Infinity },
  { eagerGossip: false, isOwn: false, manyChangesMs: -Infinity },
])("only the fast policy notices many changes, and only those of others: %j", (row) => {
  const { eagerGossip, isOwn, manyChangesMs } = row;
  const options = resolveSwimOptions({ name: "self", advertiseEndpoint: endpoint(1), eagerGossip });
  const context = createContext(options, { random: () => 0, fillRandom() {} }, {});
  const { spread } = createGossip(context, () => {});

  for (let count = 0; count < 20; count += 1) {
    spread.newsQueued({ row: 0, payload: Uint8Array.of(1), isOwn, topic: "join" }, 7);
  }

  expect(spread.manyChangesMs).toBe(manyChangesMs);
});

it.each([
  { memberCount: 100, callCount: 1 },
  { memberCount: 10, callCount: 0 },
])("a large cluster is told once that many changes begin: %j", ({ callCount, memberCount }) => {
  const options = resolveSwimOptions({ name: "self", advertiseEndpoint: endpoint(1) });
  const context = createContext(options, { random: () => 0, fillRandom() {} }, {});
  const none = new Uint8Array(0);
  for (let number = 0; number < memberCount; number += 1) {
    const address = Uint8Array.of(10, 0, 0, number);
    context.table.add(`m${number}`, { address, port: 7_946, meta: none, versions: none });
  }
  const callsMs: number[] = [];
  const { spread } = createGossip(context, (nowMs) => callsMs.push(nowMs));

  for (let nowMs = 0; nowMs < 20; nowMs += 1) {
    spread.newsQueued({ row: 0, payload: Uint8Array.of(1), isOwn: false, topic: "join" }, nowMs);
  }

  expect(callsMs).toHaveLength(callCount);
});
