import { expect, it } from "vitest";
import { Trouble } from "../../../src/gossip/spread/trouble.ts";

it.each([
  ["every second round after many suspicions", 10, 8, 0, [true, false, true, false]],
  ["no round after one incident", 4, 8, 0, [false, false, false, false]],
  ["no round once it is over", 10, 8, 20_000, [false, false, false, false]],
  ["no round if news is sent only a few times", 10, 4, 0, [false, false, false, false]],
])("trouble leaves out %s", (_what, suspicions, transmissions, nowMs, expected) => {
  const trouble = new Trouble();
  for (let index = 0; index < suspicions; index += 1) trouble.delays("suspicion", 8, 0);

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
  const trouble = new Trouble();

  const delayed = Array.from({ length: 10 }, () => trouble.delays(topic, 8, 0));

  expect([delayed[0], delayed[9], trouble.skipsRound(8, 0)]).toEqual([false, waits, skips]);
});
