/** A member in protected mode joins a seed at a public address. */
import { describe, expect, it } from "vitest";
import type { JoinOutcome } from "../../src/exchange/join.ts";
import type { PushPullNode } from "../../src/wire/index.ts";
import {
  CoreHarness,
  type CoreHarnessSettings,
  endpoint,
  entryOf,
} from "../harness/core-harness.ts";

const SEED = { address: "203.0.113.1", port: 7946 };
const publicSeed = entryOf("seed", 0, { address: Uint8Array.of(203, 0, 113, 1) });
const JOINED = [{ joinedCount: 1, failures: [] }];

function member(settings: CoreHarnessSettings = {}): CoreHarness {
  return new CoreHarness({ ...settings, environment: { isProtected: true } });
}

/** Joins the seed, which responds with `nodes`. Returns the outcomes, and the ack of a later ping. */
function join(core: CoreHarness, nodes: readonly PushPullNode[]) {
  const outcomes: JoinOutcome[] = [];
  const targets = [{ endpoint: SEED, text: SEED.address }];
  core.call(() => core.swim.join(targets, core.nowMs, (outcome) => outcomes.push(outcome)));
  const streamId = core.dialled().at(-1)?.streamId ?? -1;
  core.opened(streamId);
  core.takeMessages();
  core.answer(streamId, { kind: "push-pull", isJoin: true, nodes, userState: new Uint8Array(0) });
  const ping = core.takeMessages().find((message) => message.kind === "ping");
  const sequenceNumber = ping?.sequenceNumber ?? -1;
  return {
    outcomes,
    ping,
    ack: { kind: "ack", sequenceNumber, payload: new Uint8Array(0) } as const,
  };
}

describe("a keyless join to a public address", () => {
  it("fails with the cure if the seed's response is rejected", () => {
    const core = member();
    const { outcomes, ack } = join(core, [publicSeed]);
    expect(outcomes).toEqual([]);

    core.receive(ack, SEED);
    core.advance(5_000);

    const message = expect.stringMatching(/public address.*encrypt_verify_incoming/) as string;
    expect(outcomes).toMatchObject([{ joinedCount: 0, failures: [{ message }] }]);
  });

  it("fails again after the seed has been declared dead", () => {
    const core = member();
    core.receive(join(core, [publicSeed]).ack, SEED);
    core.receive({ kind: "dead", incarnation: 1, node: "seed", from: "self" });
    expect(core.swim.member("seed")?.state).toBe("dead");

    const { outcomes, ack } = join(core, [publicSeed]);
    core.receive(ack, SEED);

    expect(outcomes).toMatchObject([{ joinedCount: 0 }]);
  });

  it("succeeds if the seed responds from a private address", () => {
    const core = member();
    const { outcomes, ack } = join(core, [publicSeed]);

    core.receive(ack, endpoint(2));

    expect(outcomes).toEqual(JOINED);
  });

  it("succeeds if the seed is silent, whatever strangers send", () => {
    const core = member();
    const { outcomes, ack } = join(core, [publicSeed]);

    core.receive(ack, { ...SEED, address: "203.0.113.66" });
    core.advance(500);

    expect(outcomes).toEqual(JOINED);
  });

  it("ends if the member shuts down during the ping", () => {
    const core = member();
    const { outcomes } = join(core, [publicSeed]);

    core.call(() => core.swim.shutdown(core.nowMs));

    expect(outcomes).toMatchObject([{ failures: [{ code: "shut-down" }] }]);
  });

  it.each<[string, PushPullNode[], CoreHarnessSettings]>([
    ["the seed advertises a private address", [entryOf("seed", 2)], {}],
    [
      "the seed advertises another public address",
      [{ ...publicSeed, address: Uint8Array.of(203, 0, 113, 2) }],
      {},
    ],
    ["a private member can relay probes", [publicSeed, entryOf("relay", 2)], {}],
    ["protected mode is off", [publicSeed], { verifyIncoming: false }],
    ["the network is allowed", [publicSeed], { allowedNetworks: ["10.0.0.0/8", "203.0.113.0/24"] }],
  ])("succeeds without a ping if %s", (_, nodes, settings) => {
    expect(join(member(settings), nodes)).toMatchObject({ outcomes: JOINED, ping: undefined });
  });
});
