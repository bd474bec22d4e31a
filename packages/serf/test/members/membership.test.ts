import { describe, expect, it } from "vitest";
import { swimMember } from "../support/scripted-swim.ts";
import { SerfParts } from "../support/serf-parts.ts";

describe("Membership, intents about known members (Serf specification §5.2)", () => {
  it("rebroadcasts a newer leave intent, but not a duplicate", () => {
    const parts = new SerfParts().joined("bar").joined("baz");

    parts.leaveIntent("bar", 5n);
    expect(parts.packet()).toMatchObject([{ kind: "leave", node: "bar", lamportTime: 5n }]);
    parts.context.queues.clear();
    parts.leaveIntent("bar", 5n);

    expect(parts.packet()).toEqual([]);
    expect(parts.status("bar")).toBe("leaving");
    expect(parts.statusTime("bar")).toBe(5n);
    expect(parts.context.clocks.member.time).toBe(6n);
  });

  it("ignores an older intent without buffering it", () => {
    const parts = new SerfParts().joined("bar").joinIntent("bar", 9n);
    parts.context.queues.clear();

    parts.leaveIntent("bar", 8n);

    expect(parts.status("bar")).toBe("alive");
    expect(parts.statusTime("bar")).toBe(9n);
    expect(parts.intents.size).toBe(0);
    expect(parts.packet()).toEqual([]);
  });

  it("restores a leaving member to alive on a newer join intent, and emits an update", () => {
    const parts = new SerfParts().joined("bar").leaveIntent("bar", 3n);
    parts.events.length = 0;

    parts.joinIntent("bar", 4n);

    expect(parts.status("bar")).toBe("alive");
    expect(parts.story()).toEqual(["member-update bar"]);
    expect(parts.reports.at(-1)).toMatchObject({ change: "update", isForced: false });
  });

  it("stores the time of a leave intent for a left member, which ends its rebroadcasts", () => {
    const parts = new SerfParts()
      .joined("bar")
      .joined("baz")
      .leaveIntent("bar", 3n)
      .departed("bar");
    parts.context.queues.clear();

    parts.leaveIntent("bar", 7n);
    expect(parts.packet()).toMatchObject([{ kind: "leave", lamportTime: 7n }]);
    parts.context.queues.clear();
    parts.leaveIntent("bar", 6n).leaveIntent("bar", 7n);

    expect(parts.statusTime("bar")).toBe(7n);
    expect(parts.packet()).toEqual([]);
  });

  it("refutes a leave about itself while alive, with a later time", () => {
    const parts = new SerfParts().joined("bar");

    parts.leaveIntent("self", 40n);

    expect(parts.status("self")).toBe("alive");
    expect(parts.packet()).toMatchObject([{ kind: "join", node: "self", lamportTime: 41n }]);
    expect(parts.statusTime("self")).toBe(41n);
    expect(parts.reported("leave-refuted")).toHaveLength(1);
  });

  it("does not refute its own leave", () => {
    const parts = new SerfParts().joined("bar");
    parts.context.state = "leaving";

    parts.leaveIntent("self", 40n);

    expect(parts.status("self")).toBe("leaving");
  });

  it("rejects and reports an intent with an implausibly high Lamport time", () => {
    const parts = new SerfParts().joined("bar");

    parts.leaveIntent("bar", 2n ** 64n - 1n);

    expect(parts.status("bar")).toBe("alive");
    expect(parts.context.clocks.member.time).toBe(1n);
    expect(parts.packet()).toEqual([]);
    expect(parts.reported("message-rejected")).toMatchObject([{ code: "clock-jump" }]);
  });
});

describe("Membership, intents that arrive before the member is known (Serf specification §5.3)", () => {
  it("rebroadcasts an early intent exactly once", () => {
    const parts = new SerfParts().joined("baz");

    parts.joinIntent("new", 5n);
    expect(parts.packet()).toHaveLength(1);
    parts.context.queues.clear();
    parts.joinIntent("new", 5n).leaveIntent("new", 5n).leaveIntent("new", 4n);

    expect(parts.packet()).toEqual([]);
  });

  it("applies the buffered join time to a new member, and marks it as alive", () => {
    const parts = new SerfParts().joinIntent("new", 5n).joined("new");

    expect(parts.status("new")).toBe("alive");
    expect(parts.statusTime("new")).toBe(5n);
  });

  it("marks a new member as alive even after a buffered leave, and ignores copies of that leave", () => {
    const parts = new SerfParts().joinIntent("new", 5n).leaveIntent("new", 6n).joined("new");

    parts.leaveIntent("new", 6n);

    expect(parts.status("new")).toBe("alive");
    expect(parts.statusTime("new")).toBe(6n);
    expect(parts.story()).toEqual(["member-join new"]);
  });

  it("drops intents whose member name is too long", () => {
    const parts = new SerfParts().joined("baz");

    parts.joinIntent("x".repeat(255), 1n);
    expect(parts.packet()).toHaveLength(1);
    parts.context.queues.clear();
    parts.joinIntent("x".repeat(256), 1n).leaveIntent("y".repeat(256), 1n);

    expect(parts.intents.size).toBe(1);
    expect(parts.packet()).toEqual([]);
    expect(parts.reported("message-rejected")).toMatchObject([
      { code: "too-large" },
      { code: "too-large" },
    ]);
  });

  it("limits the number of buffered names, and reports when the buffer is full", () => {
    const parts = new SerfParts({ options: { intentNameLimit: 2 } });

    parts.joinIntent("a", 1n).joinIntent("b", 1n).joinIntent("c", 1n);

    expect(parts.intents.size).toBe(2);
    expect(parts.reported("intent-buffer-full")).toHaveLength(1);
  });
});

describe("Membership, event sequences (Serf specification §19)", () => {
  it("emits join, failed, join for a returning member, and reports the flap", () => {
    const parts = new SerfParts().joined("bar").departed("bar").advance(1_000).joined("bar");

    expect(parts.story()).toEqual(["member-join bar", "member-failed bar", "member-join bar"]);
    expect(parts.reported("member-flapped")).toHaveLength(1);
  });

  it("emits join, leave for a graceful leave", () => {
    const parts = new SerfParts().joined("bar").leaveIntent("bar", 2n).departed("bar", "left");

    expect(parts.story()).toEqual(["member-join bar", "member-leave bar"]);
  });

  it("emits join, failed, leave for a force-leave", () => {
    const parts = new SerfParts().joined("bar").departed("bar").leaveIntent("bar", 2n);

    expect(parts.story()).toEqual(["member-join bar", "member-failed bar", "member-leave bar"]);
    expect(parts.reports.at(-1)).toMatchObject({ change: "leave", isForced: true });
  });

  it("emits updates only for known members", () => {
    const parts = new SerfParts().joined("bar");
    const member = { ...parts.swim.localMember, name: "bar", meta: new Uint8Array([0x77]) };

    parts.membership.handleSwimEvent({ kind: "member-updated", member, previous: member }, 0);
    parts.membership.handleSwimEvent(
      { kind: "member-updated", member: { ...member, name: "x" }, previous: member },
      0,
    );
    parts.settle();

    expect(parts.story()).toEqual(["member-join bar", "member-update bar"]);
    expect(parts.context.registry.find("bar")?.member.tags).toEqual({ role: "w" });
  });
});

describe("Membership, reports", () => {
  it("reports the kind of each change, and whether it was forced", () => {
    const parts = new SerfParts().joined("bar").joined("baz").joined("qux");
    const member = { ...parts.swim.localMember, name: "baz" };
    parts.membership.handleSwimEvent({ kind: "member-updated", member, previous: member }, 0);
    parts.departed("bar").joined("bar").departed("bar").leaveIntent("bar", 4n, true);
    parts.leaveIntent("baz", 5n, true).departed("baz").departed("qux", "left");

    const changes = parts
      .settle()
      .reports.filter((report) => report.kind === "member-changed")
      .map(({ change, member: { name }, isForced }) => [change, name, isForced]);

    expect(changes).toEqual([
      ["join", "bar", false],
      ["join", "baz", false],
      ["join", "qux", false],
      ["update", "baz", false],
      ["failed", "bar", false],
      ["join", "bar", false],
      ["failed", "bar", false],
      ["leave", "bar", true],
      ["reap", "bar", true],
      ["leave", "baz", false],
      ["reap", "baz", true],
      ["leave", "qux", false],
    ]);
  });

  it("reports a flap only if the member returns before flapTimeoutMs", () => {
    const flapped = (afterMs: number): number =>
      new SerfParts({ options: { flapTimeoutMs: 60_000 } })
        .joined("bar")
        .advance(100_000)
        .departed("bar")
        .advance(afterMs)
        .joined("bar")
        .reported("member-flapped").length;

    expect([flapped(59_999), flapped(60_000), flapped(200_000)]).toEqual([1, 0, 0]);
  });

  it("includes failed members in the member list", () => {
    const parts = new SerfParts().joined("bar").joined("baz").departed("baz");

    expect(parts.membership.members().map(({ name, status }) => `${name} ${status}`)).toEqual([
      "self alive",
      "bar alive",
      "baz failed",
    ]);
  });

  it("reports nothing about the failure of an unknown member", () => {
    const parts = new SerfParts().departed("stranger");

    expect(parts.story()).toEqual([]);
    expect(parts.reports).toEqual([]);
  });
});

describe("Membership, its own announcements", () => {
  it("rebroadcasts a newer join intent, but not a stale or implausible intent", () => {
    const parts = new SerfParts().joined("bar").joined("baz");

    parts.joinIntent("bar", 5n);
    expect(parts.packet()).toMatchObject([{ kind: "join", node: "bar", lamportTime: 5n }]);
    parts.context.queues.clear();
    parts
      .joinIntent("bar", 5n)
      .joinIntent("bar", 4n)
      .joinIntent("bar", 2n ** 64n - 1n);

    expect(parts.packet()).toEqual([]);
  });

  it("reannounces with the previous join time, or with the current time if there was none", () => {
    const parts = new SerfParts().joined("bar");
    const announcedAgain = (): unknown => {
      parts.context.queues.clear();
      parts.membership.reannounce(parts.nowMs);
      return parts.packet();
    };
    expect(announcedAgain()).toMatchObject([{ kind: "join", node: "self", lamportTime: 1n }]);
    parts.membership.announce(7n, parts.nowMs);
    parts.joinIntent("bar", 40n);

    expect(announcedAgain()).toMatchObject([{ kind: "join", node: "self", lamportTime: 7n }]);
  });

  it("refutes a leave with the time of its own join, and ignores an older one", () => {
    const parts = new SerfParts().joined("bar");
    parts.membership.announce(7n, parts.nowMs);

    parts.leaveIntent("self", 6n).leaveIntent("self", 7n);

    expect(parts.reported("leave-refuted")).toMatchObject([{ lamportTime: 7n }]);
    expect(parts.statusTime("self")).toBe(8n);
  });

  it("keeps isReconnecting true until every reconnect has finished", () => {
    const { membership, swim } = new SerfParts();
    const target = { endpoint: { address: "10.0.0.2", port: 7_946 }, text: "10.0.0.2" };
    const observed = [membership.isReconnecting];
    for (let count = 0; count < 2; count += 1) membership.reconnect(target, 0, () => {});

    for (const { settled } of swim.joins) {
      settled({ joinedCount: 0, failures: [] });
      observed.push(membership.isReconnecting);
    }

    expect(observed).toEqual([false, true, false]);
  });

  it("refutes being listed as left at most once per broadcast timeout, and only while alive", () => {
    const parts = new SerfParts().joined("bar").advance(10_000);
    parts.membership.announce(7n, parts.nowMs);
    const refutationCount = (): number => {
      parts.context.queues.clear();
      const listed = { kind: "leave", node: "self", lamportTime: 2n, prune: false } as const;
      parts.membership.handlePushPullLeave(listed, parts.nowMs);
      return parts.packet().length;
    };
    const counts = [refutationCount(), refutationCount()];
    parts.advance(4_999);
    counts.push(refutationCount());
    parts.advance(1);
    counts.push(refutationCount());
    parts.context.state = "leaving";
    parts.advance(5_000);
    counts.push(refutationCount());

    expect(counts).toEqual([1, 0, 0, 1, 0]);
  });
});

describe("Membership, prune (Serf specification §5.4)", () => {
  it("forgets a failed member at once: leave, then reap", () => {
    const parts = new SerfParts().joined("bar").departed("bar").leaveIntent("bar", 2n, true);

    expect(parts.story().slice(2)).toEqual(["member-leave bar", "member-reap bar"]);
    expect(parts.status("bar")).toBeUndefined();
    expect(parts.erased).toEqual(["bar"]);
  });

  it("forgets a member that has left", () => {
    const parts = new SerfParts().joined("bar").leaveIntent("bar", 2n).departed("bar");

    parts.leaveIntent("bar", 3n, true);

    expect(parts.story().at(-1)).toBe("member-reap bar");
    expect(parts.status("bar")).toBeUndefined();
  });

  it("waits for a live member to leave, and then forgets it", () => {
    const parts = new SerfParts().joined("bar").leaveIntent("bar", 2n, true).advance(60_000);
    expect(parts.status("bar")).toBe("leaving");

    parts.departed("bar");

    expect(parts.story()).toEqual(["member-join bar", "member-leave bar", "member-reap bar"]);
    expect(parts.status("bar")).toBeUndefined();
  });

  it("keeps a live member that refutes", () => {
    const parts = new SerfParts().joined("bar").leaveIntent("bar", 2n, true).joinIntent("bar", 3n);

    parts.departed("bar");

    expect(parts.status("bar")).toBe("failed");
    expect(parts.story()).toEqual(["member-join bar", "member-update bar", "member-failed bar"]);
  });

  it("rebroadcasts a prune even if a newer leave intent follows", () => {
    const parts = new SerfParts().joined("bar").joined("baz").departed("bar");

    parts.leaveIntent("bar", 2n, true).leaveIntent("bar", 3n);

    expect(parts.packet()).toMatchObject([
      { kind: "leave", lamportTime: 3n, prune: false },
      { kind: "leave", lamportTime: 2n, prune: true },
    ]);
  });
});

describe("Membership, members stuck in leaving", () => {
  it("restores a member to alive if SWIM still sees it after stuckLeavingMs", () => {
    const parts = new SerfParts({ options: { stuckLeavingMs: 1_000 } })
      .joined("bar")
      .leaveIntent("bar", 2n);

    parts.advance(1_000).membership.recoverStuckLeavers(parts.nowMs);
    expect(parts.status("bar")).toBe("leaving");
    parts.advance(1).membership.recoverStuckLeavers(parts.nowMs);

    expect(parts.settle().status("bar")).toBe("alive");
    expect(parts.reported("leaving-recovered")).toHaveLength(1);
    expect(parts.reports.at(-1)).toMatchObject({ change: "update", isForced: false });
  });

  it("measures the timeout from the leave intent, also restores suspects, and is disabled by 0", () => {
    const statusAfter = (stuckLeavingMs: number, waitMs: number): string | undefined => {
      const parts = new SerfParts({ options: { stuckLeavingMs } }).joined("bar").advance(50_000);
      parts.leaveIntent("bar", 2n).advance(waitMs);
      parts.swim.memberStates.set("bar", "suspect");
      parts.membership.recoverStuckLeavers(parts.nowMs);
      return parts.status("bar");
    };

    expect(statusAfter(1_000, 500)).toBe("leaving");
    expect(statusAfter(1_000, 1_001)).toBe("alive");
    expect(statusAfter(0, 1e9)).toBe("leaving");
  });

  it("does not restore the local member, or members that SWIM does not know", () => {
    const parts = new SerfParts({ options: { stuckLeavingMs: 1_000 } }).joined("bar");
    parts.context.state = "leaving";
    parts.leaveIntent("self", 2n).leaveIntent("bar", 3n);
    parts.swim.memberStates.delete("bar");

    parts.advance(5_000).membership.recoverStuckLeavers(parts.nowMs);

    expect([parts.status("self"), parts.status("bar")]).toEqual(["leaving", "leaving"]);
  });
});

describe("Membership, suspicions", () => {
  it("reports a suspicion and its refutation without changing the status", () => {
    const parts = new SerfParts().joined("bar");
    const member = parts.swim.member("bar");
    if (member === undefined) throw new Error("there is no bar");

    const { membership, nowMs } = parts;
    membership.handleSwimEvent({ kind: "member-suspected", member, accuser: "baz" }, nowMs);
    membership.handleSwimEvent({ kind: "suspicion-refuted", member }, nowMs);

    const reports = parts.settle().reports.filter(({ kind }) => /suspicion|suspected/.test(kind));
    expect(reports).toMatchObject([
      { kind: "member-suspected", member: { name: "bar", status: "alive" } },
      { kind: "suspicion-refuted", member: { name: "bar", status: "alive" } },
    ]);
  });
});

describe("Membership, suspects", () => {
  it("are reported to watchers until they refute, unless they are unknown", () => {
    const parts = new SerfParts().joined("bar");
    const notifications: unknown[] = [];
    parts.context.registry.watch((name, _member, isSuspected) =>
      notifications.push([name, isSuspected]),
    );

    for (const member of [swimMember("bar"), swimMember("stranger")]) {
      parts.membership.handleSwimEvent({ kind: "member-suspected", member, accuser: "baz" }, 0);
      parts.membership.handleSwimEvent({ kind: "suspicion-refuted", member }, 0);
    }

    expect(notifications).toEqual([
      ["bar", true],
      ["bar", false],
    ]);
  });
});

describe("Membership, unknown members", () => {
  it("reports an unknown member's leave once, and rebroadcasts it", () => {
    const parts = new SerfParts().joined("bar");

    parts.leaveIntent("stranger", 5n).leaveIntent("stranger", 5n);

    expect(parts.reported("stranger-left")).toEqual([{ kind: "stranger-left", name: "stranger" }]);
    expect(parts.packet()).toMatchObject([{ kind: "leave", node: "stranger" }]);
  });

  const target = { endpoint: { address: "10.0.0.2", port: 7946 }, text: "10.0.0.2" };
  const known = (name: string) => ({ name, address: "10.0.0.2:7946", target });

  it("lists snapshot members as missing until they return or leave", () => {
    const parts = new SerfParts();
    const { missing } = parts.context;
    missing.start(["back", "gone", "silent"].map(known));

    parts.joined("back").leaveIntent("gone", 5n);

    expect(missing.list()).toMatchObject([{ name: "silent" }]);
  });

  it("expires missing members one reconnect timeout after the first push/pull", () => {
    const parts = new SerfParts();
    const { missing } = parts.context;
    const { reconnectTimeoutMs } = parts.context.options;
    missing.start([known("silent")]);

    parts.advance(2 * reconnectTimeoutMs);
    missing.noteFirstExchange();
    parts.advance(reconnectTimeoutMs - 1);
    expect(missing.list()).toHaveLength(1);

    parts.advance(1);
    expect(missing.list()).toEqual([]);
  });
});
