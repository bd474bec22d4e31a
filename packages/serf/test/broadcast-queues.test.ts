import { describe, expect, it } from "vitest";
import { BroadcastQueues } from "../src/broadcast-queues.ts";
import type { SerfReport } from "../src/serf-report.ts";

function queuesOf(
  overrides: {
    memberCount?: number;
    depthLimit?: number;
    bytes?: number;
    countsDuplicates?: boolean;
    nowMs?: () => number;
  } = {},
): {
  queues: BroadcastQueues;
  reports: SerfReport[];
  members: { count: number };
} {
  const reports: SerfReport[] = [];
  const members = { count: overrides.memberCount ?? 10 };
  const queues = new BroadcastQueues({
    retransmitMultiplier: 4,
    memberCount: () => members.count,
    depthLimit: () => overrides.depthLimit ?? 4_096,
    depthWarning: 128,
    payloadBytesLimit: overrides.bytes ?? 1_395,
    countsDuplicates: overrides.countsDuplicates ?? true,
    nowMs: overrides.nowMs ?? (() => 0),
    report: (report) => reports.push(report),
  });
  return { queues, reports, members };
}

/**
 * Creates 400 bytes that stand in for an intent (`i`), query (`q`) or event (`e`). Three such
 * messages fill a packet.
 */
function message(kind: "i" | "q" | "e", number: number): Uint8Array {
  const bytes = new Uint8Array(400).fill(kind.charCodeAt(0));
  bytes[1] = number & 0xff;
  bytes[2] = number >> 8;
  return bytes;
}

function kindsOf(packet: readonly Uint8Array[]): string {
  return packet.map((bytes) => String.fromCharCode(bytes[0] ?? 0)).join("");
}

describe("BroadcastQueues, sharing packets", () => {
  it("puts intents, queries and events in one packet if there are few", () => {
    const { queues } = queuesOf();
    queues.queueLocal("event", message("e", 1), "e1");
    queues.queueLocal("query", message("q", 1), "q1");
    queues.queueIntent({ node: "a" }, message("i", 1));

    expect(kindsOf(queues.take(3, 1_395))).toBe("iqe");
  });

  it("serves the queues round-robin under load, so that many joins do not delay events", () => {
    const { queues } = queuesOf();
    for (let index = 0; index < 200; index += 1) {
      queues.queueIntent({ node: `m${index}` }, message("i", index));
      queues.queueLocal("query", message("q", index), `q${index}`);
      queues.queueLocal("event", message("e", index), `e${index}`);
    }

    const packets = Array.from({ length: 6 }, () => kindsOf(queues.take(3, 1_395)));

    expect(packets).toEqual(["iii", "qqq", "eee", "iii", "qqq", "eee"]);
  });

  it("fills the space left by the first queue with messages from the next queue", () => {
    const { queues } = queuesOf();
    queues.queueIntent({ node: "a" }, message("i", 1));
    for (let index = 0; index < 10; index += 1)
      queues.queueLocal("event", message("e", index), `e${index}`);

    expect(kindsOf(queues.take(3, 1_395))).toBe("iee");
  });

  it("sends an urgent intent first, however full the queues are", () => {
    const { queues } = queuesOf({ depthLimit: 50 });
    for (let index = 0; index < 400; index += 1) {
      queues.queueIntent({ node: `m${index}` }, message("i", index));
      queues.queueLocal("event", message("e", index), `e${index}`);
    }
    let isFinished = false;
    queues.queueUrgent({ node: "self" }, new Uint8Array([0x21]), () => (isFinished = true));

    const packets = Array.from({ length: 8 }, () => kindsOf(queues.take(3, 1_395)));

    expect(packets.every((packet) => packet.startsWith("!"))).toBe(true);
    expect(isFinished).toBe(true);
  });
});

describe("BroadcastQueues, duplicate suppression", () => {
  /**
   * Takes packets until the queues are empty, and returns how many it took. With ten members, the
   * retransmit limit is 8, so one new broadcast yields 8 packets.
   */
  function packetsUntilSilent(queues: BroadcastQueues): number {
    let count = 0;
    while (queues.take(3, 1_395).length > 0) count += 1;
    return count;
  }

  it("counts each duplicate of an event or query as a transmission, except the first", () => {
    const { queues } = queuesOf();
    queues.queueLocal("event", message("e", 1), "e1");
    queues.take(3, 1_395);
    for (let copy = 0; copy < 4; copy += 1) queues.noteDuplicate("event", "e1");

    expect(packetsUntilSilent(queues)).toBe(8 - 1 - 3);

    queues.queueLocal("query", message("q", 1), "q1");
    queues.take(3, 1_395);
    queues.noteDuplicate("query", "q1");
    queues.noteDuplicate("query", "q1");

    expect(packetsUntilSilent(queues)).toBe(8 - 1 - 1);
  });

  it("ignores duplicates received before the first transmission, and those of other messages", () => {
    const { queues } = queuesOf();
    queues.queueLocal("event", message("e", 1), "e1");
    for (let copy = 0; copy < 9; copy += 1) queues.noteDuplicate("event", "e1");
    queues.noteDuplicate("event", "e2");
    queues.noteDuplicate("query", "e1");

    expect(packetsUntilSilent(queues)).toBe(8);
  });

  it("ignores duplicates without eager gossip", () => {
    const { queues } = queuesOf({ countsDuplicates: false });
    queues.queueLocal("event", message("e", 1), "e1");
    queues.take(3, 1_395);
    for (let copy = 0; copy < 3; copy += 1) queues.noteDuplicate("event", "e1");

    expect(packetsUntilSilent(queues)).toBe(7);
  });
});

describe("BroadcastQueues, limits", () => {
  it("enforces the depth limit on enqueue, and reports the dropped broadcasts", () => {
    const { queues, reports } = queuesOf({ depthLimit: 20 });

    for (let index = 0; index < 50; index += 1) {
      queues.queueLocal("event", message("e", index), `e${index}`);
      expect(queues.depth("event")).toBeLessThanOrEqual(20);
    }
    queues.check();

    expect(reports).toContainEqual({ kind: "queue-pruned", queue: "event", droppedCount: 30 });
  });

  it("warns of a deep queue", () => {
    const { queues, reports } = queuesOf();
    for (let index = 0; index < 128; index += 1)
      queues.queueLocal("query", message("q", index), `q${index}`);

    queues.check();

    expect(reports).toEqual([{ kind: "queue-deep", queue: "query", depth: 128 }]);
  });

  it("replaces an older intent for the same member, unless that intent is a prune", () => {
    const { queues } = queuesOf();
    queues.queueIntent({ node: "a" }, message("i", 1));
    queues.queueIntent({ node: "a", prune: true }, message("i", 2));
    queues.queueIntent({ node: "a" }, message("i", 3));

    const numbers = queues.take(3, 1_395).map((bytes) => bytes[1]);

    expect(numbers).toEqual([3, 2]);
  });

  it("drops and reports a broadcast that does not fit in a packet", () => {
    const { queues, reports } = queuesOf({ bytes: 399 });

    queues.queueLocal("event", message("e", 1), "e1");

    expect(queues.depth("event")).toBe(0);
    expect(reports).toEqual([{ kind: "broadcast-too-large", queue: "event", bytes: 400 }]);
  });

  it("queues nothing without other members, and notifies waiting callers immediately", () => {
    const { queues } = queuesOf({ memberCount: 1 });
    let isFinished = false;

    queues.queueLocal("event", message("e", 1), "e1");
    queues.queueUrgent({ node: "self" }, message("i", 1), () => (isFinished = true));

    expect(queues.take(3, 1_395)).toEqual([]);
    expect(isFinished).toBe(true);
    expect(queues.takeLocalBroadcastCount()).toBe(0);
  });

  it("clears the queues and notifies waiting callers when no peers remain", () => {
    const { queues, members } = queuesOf();
    let isFinished = false;
    queues.queueUrgent({ node: "self" }, message("i", 1), () => (isFinished = true));
    queues.queueLocal("event", message("e", 1), "e1");
    members.count = 1;

    queues.check();

    expect(queues.depth("event") + queues.depth("intent")).toBe(0);
    expect(isFinished).toBe(true);
  });

  it("requests an early gossip round for a leave, but not for a join", () => {
    const { queues } = queuesOf();
    queues.queueJoin({ node: "a" }, message("i", 1));

    expect(queues.takeLocalBroadcastCount()).toBe(0);
    expect(queues.takeNewJoin()).toBe(true);
    expect(queues.takeNewJoin()).toBe(false);

    queues.queueIntent({ node: "a" }, message("i", 2));

    expect(queues.takeLocalBroadcastCount()).toBe(1);
    expect(queues.takeNewJoin()).toBe(false);
  });

  it("counts each new local broadcast only once", () => {
    const { queues } = queuesOf();
    queues.queueLocal("event", message("e", 1), "e1");

    expect(queues.takeLocalBroadcastCount()).toBe(1);
    expect(queues.takeLocalBroadcastCount()).toBe(0);
  });
});

describe("BroadcastQueues, in a stream of events", () => {
  it("takeFresh returns only unsent events and queries", () => {
    const { queues } = queuesOf();
    queues.queueLocal("event", message("e", 1), "e1");
    queues.take(3, 1_395);
    queues.queueIntent({ node: "a" }, message("i", 1));
    queues.queueLocal("event", message("e", 2), "e2");
    queues.queueLocal("query", message("q", 1), "q1");

    expect(queues.takeFresh(3, 1_395, 1)).toEqual([message("q", 1), message("e", 2)]);
    expect(queues.takeFresh(3, 1_395, 1)).toEqual([]);
  });

  it.each([
    { what: "a burst", pauseMs: 1, isSent: true, depth: 300 },
    { what: "events that were never sent", pauseMs: 100, isSent: false, depth: 300 },
    { what: "only the end of a lasting stream", pauseMs: 100, isSent: true, depth: 84 },
  ])("keeps $what", ({ depth, isSent, pauseMs }) => {
    let nowMs = 0;
    const { queues, reports } = queuesOf({ nowMs: () => nowMs });

    for (let index = 0; index < 300; index += 1) {
      nowMs += pauseMs;
      queues.queueLocal("event", message("e", index), `e${index}`);
      if (isSent) expect(queues.takeFresh(3, 1_395, 1)).toHaveLength(1);
    }
    queues.check();

    expect(queues.depth("event")).toBe(depth);
    expect(reports.map(({ kind }) => kind)).not.toContain("queue-pruned");
  });
});
