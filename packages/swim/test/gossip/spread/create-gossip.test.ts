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
