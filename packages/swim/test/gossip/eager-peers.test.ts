import { describe, expect, it } from "vitest";
import { encodeMessage } from "@x/swim/wire";
import { EAGER_BIT } from "../../src/gossip/eager-peers.ts";
import { endpoint, type CoreHarness } from "../support/core-harness.ts";
import { idleCore, EAGER } from "../support/gossip-helpers.ts";

/** The member with this number pings the core. @returns the kinds of the messages in the answer. */
function ping(core: CoreHarness, number: number, mark: number): string[] {
  const fields = { sequenceNumber: mark + 1, node: "self", sourceNode: `m${number}` };
  core.receive({ kind: "ping", ...fields }, endpoint(number));
  return core.takeMessages().map(({ kind }) => kind);
}

describe("a message for prompt members", () => {
  const coreWith = (bytes: number, eagerGossip = true): CoreHarness =>
    idleCore(2, {
      ...EAGER,
      eagerGossip,
      delegate: { messageForPromptMember: () => new Uint8Array(bytes) },
    });

  it("goes with the ack to a prompt member, and to nobody else", () => {
    const core = coreWith(10);

    expect(ping(core, 2, EAGER_BIT)).toEqual(["ack", "user"]);
    expect(ping(core, 3, 0)).toEqual(["ack"]);
    expect(ping(core, 9, EAGER_BIT)).toEqual(["ack"]);
  });

  it("may fill the packet to the last byte", () => {
    const answer = {
      kind: "ack",
      sequenceNumber: EAGER_BIT + 1,
      payload: new Uint8Array(0),
    } as const;
    // The ack has two bytes of overhead.
    const freeBytes = coreWith(0).swim.broadcastBytesLimit - encodeMessage(answer).length - 2;

    expect(ping(coreWith(freeBytes), 2, EAGER_BIT)).toEqual(["ack", "user"]);
    expect(ping(coreWith(freeBytes + 1), 2, EAGER_BIT)).toEqual(["ack"]);
  });

  it("is left out if it does not fit, or if we have the plain policy", () => {
    expect(ping(coreWith(1_400), 2, EAGER_BIT)).toEqual(["ack"]);
    expect(ping(coreWith(10, false), 2, EAGER_BIT)).toEqual(["ack"]);
  });
});

describe("choosePromptMember", () => {
  it("chooses only members that have sent a marked ping, and are not suspected", () => {
    const core = idleCore(5, EAGER);
    expect(core.swim.choosePromptMember()).toBeUndefined();
    for (const number of [2, 3, 4]) ping(core, number, EAGER_BIT);
    ping(core, 5, 0);
    core.receive({ kind: "suspect", incarnation: 100, node: "m4", from: "m2" });

    const chosen = new Set(Array.from({ length: 50 }, () => core.swim.choosePromptMember()?.name));

    expect(chosen).toEqual(new Set(["m2", "m3"]));
  });
});
