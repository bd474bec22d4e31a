/** Tests how the left and pruned members in a peer's push/pull state affect the member list. */
import { describe, expect, it } from "vitest";
import { Reaper } from "../../src/members/reaper.ts";
import { decodeMessageOf } from "../../src/wire/message-codec.ts";
import { pushPullStateLimits } from "../../src/wire/push-pull-codec.ts";
import { swimMember } from "../support/scripted-swim.ts";
import { SerfParts } from "../support/serf-parts.ts";

/**
 * Creates a peer that has seen the member `web` fail, and has then received a force-leave for `web`
 * with Lamport time 5.
 */
function peerAfterForceLeave(prune: boolean): SerfParts {
  const parts = new SerfParts({ options: { name: "teller" } });
  return parts.joined("web").departed("web").leaveIntent("web", 5n, prune);
}

function mergeState(reader: SerfParts, from: SerfParts): SerfParts {
  reader.pushPull.merge(from.pushPull.encode(), false, reader.nowMs);
  return reader.settle();
}

function setSuspected(parts: SerfParts, isSuspected: boolean): SerfParts {
  const member = swimMember("web");
  parts.swim.memberStates.set("web", isSuspected ? "suspect" : "alive");
  parts.membership.handleSwimEvent(
    isSuspected
      ? { kind: "member-suspected", member, accuser: "teller" }
      : { kind: "suspicion-refuted", member },
    parts.nowMs,
  );
  return parts;
}

function prunedOf(parts: SerfParts): readonly string[] {
  return [...new Map(decodeMessageOf("push-pull", parts.pushPull.encode()).prunedMembers).keys()];
}

describe.each([false, true])("a leave in another member's state (prune %s)", (prune) => {
  it("does not affect a member that is locally known to be alive", () => {
    const reader = mergeState(new SerfParts().joined("web"), peerAfterForceLeave(prune));

    expect([reader.status("web"), reader.statusTime("web")]).toEqual(["alive", 0n]);
    expect(reader.departed("web").status("web")).toBe("failed");
  });

  it("does not affect a member that joins later", () => {
    expect(
      mergeState(new SerfParts(), peerAfterForceLeave(prune)).joined("web").status("web"),
    ).toBe("alive");
  });

  it("applies to a failed member, unless the member has a newer join intent", () => {
    const statusAfter = (joinTime: bigint): string | undefined => {
      const reader = new SerfParts().joined("web").joinIntent("web", joinTime).departed("web");
      return mergeState(reader, peerAfterForceLeave(prune)).status("web");
    };

    expect([statusAfter(5n), statusAfter(6n)]).toEqual([prune ? undefined : "left", "failed"]);
  });

  it("turns a suspect's failure into a leave, unless the suspect refutes", () => {
    const suspecting = (): SerfParts =>
      mergeState(setSuspected(new SerfParts().joined("web"), true), peerAfterForceLeave(prune));

    expect(suspecting().status("web")).toBe("alive");
    expect(suspecting().departed("web").story()).toEqual(["member-join web", "member-leave web"]);
    expect(setSuspected(suspecting(), false).departed("web").status("web")).toBe("failed");
  });

  it("is refuted by the member itself with a later Lamport time", () => {
    const web = mergeState(
      new SerfParts({ options: { name: "web" } }).joined("web").joined("teller"),
      peerAfterForceLeave(prune),
    );

    expect(web.statusTime("web")).toBeGreaterThan(6n);
    expect(web.packet()).toMatchObject([{ kind: "join", node: "web" }]);
  });
});

describe("a member that is listed as left", () => {
  it("keeps its leave time after a join intent, which is rebroadcast once", () => {
    const parts = peerAfterForceLeave(false).joined("other");
    parts.context.queues.clear();

    expect(parts.joinIntent("web", 6n).packet()).toMatchObject([{ kind: "join", node: "web" }]);
    parts.context.queues.clear();

    expect(parts.joinIntent("web", 6n).packet()).toEqual([]);
    expect([parts.status("web"), parts.statusTime("web")]).toEqual(["left", 5n]);
  });

  it("gets the join intent's time when SWIM reports it alive", () => {
    expect(peerAfterForceLeave(false).joinIntent("web", 6n).joined("web").statusTime("web")).toBe(
      6n,
    );
  });
});

describe("a pruned member", () => {
  it("is listed as pruned only by members that erased it themselves", () => {
    const erasing = mergeState(
      new SerfParts().joined("web").departed("web", "left"),
      peerAfterForceLeave(true),
    );

    expect(erasing.story().at(-1)).toBe("member-reap web");
    expect(prunedOf(erasing)).toEqual(["web"]);
    expect(prunedOf(mergeState(new SerfParts(), peerAfterForceLeave(true)))).toEqual([]);
  });

  it("is erased even after a newer force-leave from a member that missed the prune", () => {
    const reader = new SerfParts().joined("web").departed("web").leaveIntent("web", 9n);

    expect(mergeState(reader, peerAfterForceLeave(true)).status("web")).toBeUndefined();
  });

  it("is no longer listed as pruned after it rejoins or its tombstone expires", () => {
    const old = peerAfterForceLeave(true);
    const reaper = new Reaper(old.context, old.membership, old.intents);

    reaper.reap(86_400_000);
    expect(prunedOf(old)).toEqual(["web"]);
    reaper.reap(86_400_001);

    expect(prunedOf(old)).toEqual([]);
    expect(prunedOf(peerAfterForceLeave(true).joined("web"))).toEqual([]);
  });

  it("is evicted from the pruned list when the list is full", () => {
    const parts = peerAfterForceLeave(true);

    for (let index = 0; index < pushPullStateLimits.prunedCount; index += 1) {
      parts.joined(`m${index}`).departed(`m${index}`).leaveIntent(`m${index}`, 6n, true);
    }

    expect(prunedOf(parts)).toHaveLength(pushPullStateLimits.prunedCount);
    expect(prunedOf(parts)).not.toContain("web");
  });

  it("is removed from the missing list of a member that was down during the prune", () => {
    const reader = new SerfParts();
    const target = { endpoint: { address: "10.0.0.2", port: 7946 }, text: "web" };
    reader.context.missing.start([{ name: "web", address: "10.0.0.2:7946", target }]);

    expect(mergeState(reader, peerAfterForceLeave(true)).context.missing.list()).toEqual([]);
  });
});
