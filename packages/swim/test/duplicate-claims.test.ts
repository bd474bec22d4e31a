/** Tests that duplicate and stale claims have no effect but are still validated. */
import { describe, expect, it } from "vitest";
import { encodeMessage, sealPacket, type AliveMessage } from "@x/swim/wire";
import { recordOf, state, stepUntilAnswered } from "./harness/push-pull-helpers.ts";
import {
  aliveOf,
  endpoint,
  CoreHarness,
  type CoreHarnessSettings,
} from "./harness/core-harness.ts";
import { packetSettings } from "./harness/packet-settings.ts";

function claimOf(number: number, more: Partial<AliveMessage> = {}): AliveMessage {
  return aliveOf(`m${number}`, number, { incarnation: 3, ...more });
}

/** Creates a core that knows the members `m5` and `m6` at incarnation 3. */
function coreWithPeers(settings: CoreHarnessSettings = {}): CoreHarness {
  const core = new CoreHarness({ compress: false, ...settings });
  for (const number of [5, 6]) core.receive(claimOf(number));
  return core;
}

/** Sends the core a push/pull with records for `m5` and `m6`. */
function merge(core: CoreHarness, more: Partial<AliveMessage>, { isJoin = false } = {}): void {
  const records = [5, 6].map((number) => recordOf(claimOf(number, more), 0));
  stepUntilAnswered(core, core.dialWith(state(records, { isJoin })).id);
}

type Variation = readonly [title: string, more: Partial<AliveMessage>];

const REDUNDANT: readonly Variation[] = [
  ["identical fields", {}],
  ["a former incarnation", { incarnation: 2 }],
  ["other metadata without a later incarnation", { meta: Uint8Array.of(1) }],
];

const INVALID: readonly Variation[] = [
  ["incarnation 0", { incarnation: 0 }],
  ["metadata beyond the limit", { meta: new Uint8Array(513) }],
];

describe("a claim about a known member", () => {
  it.each(REDUNDANT)("with %s changes nothing", (_title, more) => {
    const core = coreWithPeers();
    const [member, eventCount] = [core.swim.member("m5"), core.events.length];

    core.receive([claimOf(5, more), claimOf(5, more)]);

    expect(core.swim.member("m5")).toEqual(member);
    expect(core.events.slice(eventCount)).toEqual([]);
  });

  it.each(INVALID)("with %s is rejected", (_title, more) => {
    const core = coreWithPeers();

    core.receive(claimOf(5, more));

    expect(core.reportsOf("packet-rejected").length).toBe(1);
  });

  it("is refuted if it changes the local member's metadata", () => {
    const core = coreWithPeers();

    core.receive(aliveOf("self", 1, { meta: Uint8Array.of(1) }));

    expect(core.reportsOf("refuting").length).toBe(1);
  });

  it("is rejected if it is incomplete", () => {
    const encoded = encodeMessage(claimOf(5));
    const core = coreWithPeers();

    for (let length = 1; length < encoded.length; length += 1) {
      const parts = [encoded, encoded.slice(0, length)];
      const bytes = sealPacket(parts, packetSettings(), { compress: false, checksum: false });
      core.call(() => core.swim.handleDatagram({ bytes, source: endpoint(9) }, core.nowMs));
      expect(core.reportsOf("packet-rejected").length).toBe(length);
    }
  });
});

describe("a push/pull record of a known member", () => {
  it.each(REDUNDANT)("with %s is counted, and changes nothing", (_title, more) => {
    const core = coreWithPeers();
    const [member, eventCount] = [core.swim.member("m5"), core.events.length];

    merge(core, more);

    expect(core.reportsOf("push-pull-merged")).toMatchObject([{ memberCount: 2 }]);
    expect(core.swim.member("m5")).toEqual(member);
    expect(core.events.slice(eventCount)).toEqual([]);
  });

  it("is passed to vetoMerge only during a join", () => {
    const shown: string[][] = [];
    const vetoMerge = (members: readonly { readonly name: string }[]): undefined =>
      void shown.push(members.map(({ name }) => name));
    const core = coreWithPeers({ delegate: { vetoMerge } });

    merge(core, {});
    merge(core, {}, { isJoin: true });

    expect(shown).toEqual([["m5", "m6"]]);
  });
});
