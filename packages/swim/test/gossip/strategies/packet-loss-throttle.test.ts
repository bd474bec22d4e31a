import { expect, it } from "vitest";
import type { DatagramMessage } from "@x/swim/wire";
import { PacketLossThrottle } from "../../../src/gossip/strategies/packet-loss-throttle.ts";
import { aliveOf } from "../../support/core-harness.ts";
import { idleCore, EAGER } from "../../support/gossip-helpers.ts";

it.each([
  ["every second round after many suspicions", 10, 8, 0, [true, false, true, false]],
  ["no round after one incident", 4, 8, 0, [false, false, false, false]],
  ["no round once it is over", 10, 8, 20_000, [false, false, false, false]],
  ["no round if news is sent only a few times", 10, 4, 0, [false, false, false, false]],
])("trouble leaves out %s", (_what, suspicions, transmissions, nowMs, expected) => {
  const trouble = new PacketLossThrottle();
  for (let index = 0; index < suspicions; index += 1) trouble.defersToRound("suspicion", 8, 0);

  expect(expected.map(() => trouble.skipsRound(transmissions, nowMs))).toEqual(expected);
});

it.each([
  ["suspicion", true, true],
  ["failure", true, true],
  ["return", true, false],
  ["join", false, false],
  ["update", false, false],
  ["change", false, false],
] as const)("much news of the topic %s waits: %s; and costs a round: %s", (topic, waits, skips) => {
  const trouble = new PacketLossThrottle();

  const delayed = Array.from({ length: 10 }, () => trouble.defersToRound(topic, 8, 0));

  expect([delayed[0], delayed[9], trouble.skipsRound(8, 0)]).toEqual([false, waits, skips]);
});

it.each(["suspicion", "failure"] as const)("four pieces of news (%s) are one incident", (topic) => {
  const trouble = new PacketLossThrottle();

  const delayed = Array.from({ length: 4 }, () => trouble.defersToRound(topic, 8, 0));

  expect([...delayed, trouble.skipsRound(8, 0)]).not.toContain(true);
});

const accusation = (kind: "suspect" | "dead", node: string, from: string, incarnation = 1) =>
  ({ kind, node, from, incarnation }) as const;

it.each<[string, (step: number) => DatagramMessage, boolean]>([
  ["deaths", (step) => accusation("dead", `m${step}`, "x"), true],
  ["leaves", (step) => accusation("dead", `m${step}`, `m${step}`), false],
  [
    "suspicions and confirmations",
    (step) => accusation("suspect", `m${2 + (step % 2)}`, `x${step}`),
    true,
  ],
  ["own refutations of a suspicion", (step) => accusation("suspect", "self", "x", 10 * step), true],
  ["own corrections", (step) => aliveOf("self", 1, { incarnation: 10 * step }), false],
])("the fifth of a series of %s waits only if that means trouble", (_what, claim, waits) => {
  const core = idleCore(14, { ...EAGER, environment: { random: () => 0.5 } });
  for (const step of [2, 3, 4, 5]) core.receive(claim(step));
  core.advance(500);
  core.takeSent();

  core.receive(claim(6));
  core.advance(500);

  expect(core.takeSent().length === 0).toBe(waits);
});
