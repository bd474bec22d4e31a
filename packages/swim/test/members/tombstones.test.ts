/** Tests that tombstones block stale alive claims but still let a restarted member rejoin. */
import { describe, expect, it } from "vitest";
import { WireState, type PushPullNode } from "@x/swim/wire";
import { TOMBSTONE_LIMIT, Tombstones } from "../../src/members/tombstones.ts";
import { state } from "../harness/push-pull-helpers.ts";
import {
  aliveOf,
  endpoint,
  entryOf,
  CoreHarness,
  type CoreHarnessSettings,
} from "../harness/core-harness.ts";

/**
 * Creates a core that knows `b`, and has reaped `a` after a dead claim at `incarnation`.
 *
 * @param from - the author of the dead claim: "a" for a graceful leave, or "b" for a failure.
 */
function afterReaping(
  from: "a" | "b",
  settings: CoreHarnessSettings = {},
  incarnation = 5,
): CoreHarness {
  const core = new CoreHarness({ lostMemberRetryMs: 0, ...settings });
  core.receive([aliveOf("a", 2, { incarnation }), aliveOf("b", 3)]);
  core.receive({ kind: "dead", incarnation, node: "a", from });
  core.advance(40_000);
  expect(core.swim.member("a")).toBeUndefined();
  core.takeSent();
  core.events.length = 0;
  return core;
}

function responseTo(core: CoreHarness, nodes: readonly PushPullNode[]): readonly PushPullNode[] {
  const { reply } = core.dialWith(state(nodes));
  return reply?.kind === "push-pull" ? reply.nodes : [];
}

describe.each([
  ["left", "a"],
  ["died", "b"],
] as const)("a member that %s and was reaped", (_how, from) => {
  it.each([2, 7])(
    "is not revived by a stale claim, and is notified of its death (host %i)",
    (host) => {
      const core = afterReaping(from);

      core.receive(aliveOf("a", host, { incarnation: 5 }));

      expect(core.events).toEqual([]);
      expect(core.takeSent()).toMatchObject([
        { target: endpoint(host), messages: [{ kind: "dead", node: "a", incarnation: 5 }] },
      ]);
    },
  );

  it.each([true, false])(
    "comes back with a refutation (acceptNewAddress %s)",
    (acceptNewAddress) => {
      const core = afterReaping(from, { acceptNewAddress });

      core.receive(aliveOf("a", 7));
      core.receive(aliveOf("a", 7, { incarnation: 6 }));

      expect(core.eventNames()).toEqual(["member-joined a"]);
      expect(core.swim.member("a")).toMatchObject({ state: "alive", endpoint: endpoint(7) });
    },
  );

  it("appears in a push/pull response only if the request has a stale alive record for it", () => {
    const ofA = (nodes: readonly PushPullNode[]): unknown =>
      responseTo(afterReaping(from), nodes).filter(({ name }) => name === "a");

    expect(ofA([entryOf("a", 2)])).toMatchObject([{ incarnation: 5, state: WireState.dead }]);
    expect(ofA([entryOf("a", 2, { incarnation: 6 })])).toEqual([]);
    expect(ofA([entryOf("a", 2, { state: WireState.dead })])).toEqual([]);
    expect(ofA([entryOf("b", 3)])).toEqual([]);
  });
});

describe("a tombstone", () => {
  it("expires after deathMemoryMs even if stale claims keep arriving", () => {
    const core = afterReaping("a", { deathMemoryMs: 300_000 });

    for (let count = 0; count < 5; count += 1) {
      core.receive(aliveOf("a", 2));
      core.advance(50_000);
    }
    expect(core.events).toEqual([]);
    core.advance(60_000);
    core.receive(aliveOf("a", 2));

    expect(core.eventNames()).toEqual(["member-joined a"]);
  });

  it("is not kept with an incarnation that a new process could not refute", () => {
    const core = afterReaping("a", {}, 4_000_000_000);

    core.receive(aliveOf("a", 2));

    expect(core.eventNames()).toEqual(["member-joined a"]);
  });

  it("is evicted oldest first at the size limit", () => {
    const reaped = new Tombstones();

    for (let index = 0; index <= TOMBSTONE_LIMIT; index += 1) {
      reaped.remember(`m${index}`, { incarnation: 1, untilMs: Infinity });
    }

    expect([reaped.size, reaped.has("m0"), reaped.has("m1")]).toEqual([
      TOMBSTONE_LIMIT,
      false,
      true,
    ]);
  });
});

describe("rejoin verification after a stale alive claim", () => {
  it("repeats the push/pull until the member refutes its death", () => {
    const core = afterReaping("a");

    responseTo(core, [entryOf("a", 7)]);
    for (const incarnation of [1, 6]) {
      core.advance(200);
      const { streamId = 0 } = core.dialled().at(-1) ?? {};
      core.opened(streamId);
      expect(core.written(streamId, "acceptor")).toMatchObject({
        nodes: expect.arrayContaining([expect.objectContaining({ name: "a", incarnation: 5 })]),
      });
      core.answer(streamId, state([entryOf("a", 7, { incarnation })]));
    }
    core.advance(10_000);

    expect(core.dialled()).toMatchObject([{ target: endpoint(7) }, { target: endpoint(7) }]);
    expect(core.swim.member("a")?.state).toBe("alive");
  });

  it("is skipped if the refutation arrives by UDP", () => {
    const core = afterReaping("a");

    responseTo(core, [entryOf("a", 2)]);
    core.receive(aliveOf("a", 2, { incarnation: 6 }));
    core.advance(10_000);

    expect(core.dialled()).toEqual([]);
  });

  it("uses the new address of a member that left recently", () => {
    const core = new CoreHarness();
    core.receive(aliveOf("a", 2));
    core.receive({ kind: "dead", incarnation: 1, node: "a", from: "a" });

    core.receive(aliveOf("a", 7));
    core.advance(1_000);

    expect(core.swim.member("a")).toMatchObject({ state: "left", endpoint: endpoint(2) });
    expect(core.dialled()).toMatchObject([{ target: endpoint(7) }]);
  });

  it("contacts only five members if a push/pull has stale claims about 100", () => {
    const core = new CoreHarness();
    const names = Array.from({ length: 100 }, (_, index) => `m${index}`);
    for (const node of names) {
      core.receive(aliveOf(node, 2));
      core.receive({ kind: "dead", incarnation: 1, node, from: node });
    }
    core.advance(40_000);

    responseTo(
      core,
      names.map((name) => entryOf(name, 2)),
    );
    core.advance(10_000);

    expect(core.dialled()).toHaveLength(5);
  });
});

describe("an alive claim at a live member's current incarnation", () => {
  it.each([
    { incarnation: 2, meta: [7], count: 1 },
    { incarnation: 2, meta: [], count: 0 },
    { incarnation: 1, meta: [7], count: 0 },
  ])("is forwarded to that member if the metadata differs: %j", ({ count, incarnation, meta }) => {
    const core = new CoreHarness();
    core.receive(aliveOf("a", 2, { incarnation: 2 }));
    core.takeSent();
    const claim = aliveOf("a", 2, { incarnation, meta: Uint8Array.from(meta) });

    core.receive(claim);

    const forwarded = { target: endpoint(2), messages: [claim] };
    expect(core.takeSent()).toMatchObject(Array.from({ length: count }, () => forwarded));
  });
});

describe("a dead claim from a recently unreachable accuser", () => {
  function stateAfterDeath(accuserBackForMs: number | undefined): string | undefined {
    const core = new CoreHarness();
    core.receive([aliveOf("a", 2), aliveOf("b", 3), aliveOf("c", 4)]);
    core.receive({ kind: "dead", incarnation: 1, node: "b", from: "c" });
    if (accuserBackForMs !== undefined) core.receive(aliveOf("b", 3, { incarnation: 2 }));
    core.advance(accuserBackForMs ?? 0);
    core.receive({ kind: "dead", incarnation: 1, node: "a", from: "b" });
    return core.swim.member("a")?.state;
  }

  it("is downgraded to a suspicion until the accuser has been back for a while", () => {
    expect([undefined, 1_000, 31_000].map(stateAfterDeath)).toEqual(["suspect", "suspect", "dead"]);
  });

  const later = aliveOf("b", 3, { incarnation: 7 });
  const leave = { kind: "dead", incarnation: 1, node: "b", from: "b" } as const;

  it.each([
    ["was first seen with a later incarnation", [later]],
    ["has changed its metadata since it joined", [aliveOf("b", 3), later]],
    ["has left and joined again", [aliveOf("b", 3), leave, later]],
  ])("is accepted immediately if the accuser merely %s", (_, history) => {
    const core = new CoreHarness();
    core.receive([aliveOf("a", 2), ...history]);
    core.receive({ kind: "dead", incarnation: 1, node: "a", from: "b" });

    expect(core.swim.member("a")?.state).toBe("dead");
  });
});
