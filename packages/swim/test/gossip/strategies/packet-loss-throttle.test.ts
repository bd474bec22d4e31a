import { expect, it } from "vitest";
import type { DatagramMessage } from "@x/swim/wire";
import { PacketLossThrottle } from "../../../src/gossip/strategies/packet-loss-throttle.ts";
import { aliveOf } from "../../harness/core-harness.ts";
import { idleCore, EAGER } from "../../harness/gossip-helpers.ts";

it.each([
  ["every second round after many suspicions", 10, 8, 0, [true, false, true, false]],
  ["no round after a single incident", 4, 8, 0, [false, false, false, false]],
  ["no round once the suspicions have stopped", 10, 8, 20_000, [false, false, false, false]],
  ["no round if the retransmit limit is low", 10, 4, 0, [false, false, false, false]],
])("the throttle skips %s", (_what, suspicions, transmissions, nowMs, expected) => {
  const throttle = new PacketLossThrottle();
  for (let index = 0; index < suspicions; index += 1) throttle.defersToRound("suspicion", 8, 0);

  expect(expected.map(() => throttle.skipsRound(transmissions, nowMs))).toEqual(expected);
});

it.each([
  ["suspicion", true, true],
  ["failure", true, true],
  ["return", true, false],
  ["join", false, false],
  ["update", false, false],
  ["change", false, false],
] as const)(
  "a burst of %s updates is deferred: %s, skips a round: %s",
  (topic, isDeferred, skips) => {
    const throttle = new PacketLossThrottle();

    const delayed = Array.from({ length: 10 }, () => throttle.defersToRound(topic, 8, 0));

    expect([delayed[0], delayed[9], throttle.skipsRound(8, 0)]).toEqual([false, isDeferred, skips]);
  },
);

it.each(["suspicion", "failure"] as const)(
  "four %s updates count as one incident and are not throttled",
  (topic) => {
    const throttle = new PacketLossThrottle();

    const delayed = Array.from({ length: 4 }, () => throttle.defersToRound(topic, 8, 0));

    expect([...delayed, throttle.skipsRound(8, 0)]).not.toContain(true);
  },
);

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
  [
    "local refutations of a suspicion",
    (step) => accusation("suspect", "self", "x", 10 * step),
    true,
  ],
  ["local corrections", (step) => aliveOf("self", 1, { incarnation: 10 * step }), false],
])(
  "the fifth in a series of %s is deferred only if the series indicates packet loss",
  (_what, claim, isDeferred) => {
    const core = idleCore(14, { ...EAGER, environment: { random: () => 0.5 } });
    for (const step of [2, 3, 4, 5]) core.receive(claim(step));
    core.advance(500);
    core.takeSent();

    core.receive(claim(6));
    core.advance(500);

    expect(core.takeSent().length === 0).toBe(isDeferred);
  },
);
