import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { retransmitLimit } from "@x/gossip-broadcast";
import { MemberRecordPool } from "../../../src/members/member-record.ts";
import { MemberTable } from "../../../src/members/member-table.ts";
import { ringDistances, BroadcastTree } from "../../../src/gossip/strategies/broadcast-tree.ts";

/**
 * Counts the hops that a broadcast needs to reach every member, if each member forwards it to the
 * members that are `distances` positions ahead on the hash ring.
 */
function hopsToAll(memberCount: number, distances: readonly number[]): number {
  let known = new Set([0]);
  let fresh = [0];
  let hops = 0;
  while (known.size < memberCount && fresh.length > 0) {
    hops += 1;
    const next = new Set(known);
    const reached: number[] = [];
    for (const position of fresh) {
      for (const distance of distances) {
        const other = (position + distance) % memberCount;
        if (!next.has(other)) reached.push(other);
        next.add(other);
      }
    }
    known = next;
    fresh = reached;
  }
  return known.size === memberCount ? hops : Infinity;
}

describe("ringDistances", () => {
  it("reaches every member in log2(n) hops given enough transmissions", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 2, max: 3_000 }), (memberCount) => {
        const distances = ringDistances(memberCount, 64);

        const logarithm = Math.ceil(Math.log2(memberCount));
        expect(distances.length).toBeLessThanOrEqual(logarithm);
        expect(hopsToAll(memberCount, distances)).toBeLessThanOrEqual(logarithm);
      }),
    );
  });

  it("reaches every member with any number of transmissions", async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 2, max: 500 }),
        fc.integer({ min: 1, max: 12 }),
        (memberCount, transmissionCount) => {
          const distances = ringDistances(memberCount, transmissionCount);

          expect(distances.length).toBeLessThanOrEqual(transmissionCount);
          expect(hopsToAll(memberCount, distances)).toBeLessThan(Infinity);
        },
      ),
    );
  });

  it("returns distinct distances below the ring size", () => {
    for (let memberCount = 2; memberCount < 300; memberCount += 1) {
      for (let transmissionCount = 1; transmissionCount < 10; transmissionCount += 1) {
        const distances = ringDistances(memberCount, transmissionCount);

        expect(new Set(distances).size).toBe(distances.length);
        expect(Math.max(...distances)).toBeLessThan(memberCount);
      }
    }
  });

  it("stays within memberlist's retransmit limit (multiplier 4)", () => {
    for (let memberCount = 2; memberCount <= 100_000; memberCount += 37) {
      const needed = ringDistances(memberCount, 64).length;

      expect(needed).toBeLessThan(retransmitLimit(4, memberCount) + (memberCount < 10 ? 1 : 0));
    }
  });

  it.each([
    [2, 8, [1]],
    [16, 8, [1, 2, 4, 8]],
    [20, 5, [1, 2, 4, 8, 16]],
    // With fewer than log2(n) transmissions, the distances grow faster than powers of two.
    [1_000, 3, [1, 10, 100]],
    [1_000_000, 2, [1, 1_000]],
    [20, 1, [1]],
  ])("of %i members with %i transmissions", (memberCount, transmissionCount, distances) => {
    expect(ringDistances(memberCount, transmissionCount)).toEqual(distances);
  });

  it("is empty for a single member", () => {
    expect(ringDistances(1, 8)).toEqual([]);
  });
});

describe("BroadcastTree", () => {
  function tableOf(names: readonly string[]): MemberTable {
    const table = new MemberTable(new MemberRecordPool());
    for (const name of names) table.setState(addTo(table, name), "alive", 0);
    return table;
  }
  function addTo(table: MemberTable, name: string): number {
    return table.add(name, {
      address: Uint8Array.of(127, 0, 0, 1),
      port: 7946,
      meta: new Uint8Array(0),
      versions: new Uint8Array(0),
    });
  }
  function treeOf(
    table: MemberTable,
    name: string,
    standardPeers: readonly string[] = [],
  ): BroadcastTree {
    return new BroadcastTree(table, name, (row) => standardPeers.includes(table.record(row).name));
  }
  /** Follows each member's first target, until a member repeats. */
  function ringFrom(table: MemberTable, first: string): string[] {
    const ring = new Set([first]);
    for (const name of ring) {
      const [row = -1] = treeOf(table, name).targets(8, 0);
      ring.add(table.record(row).name);
    }
    return [...ring];
  }
  const none = new Uint8Array(0);
  const names = Array.from({ length: 20 }, (_, index) => `m${index}`);

  it("chooses the same targets regardless of table insertion order", () => {
    const forward = tableOf(names);
    const backward = tableOf(names.toReversed());
    const recipients = (table: MemberTable): string[] =>
      treeOf(table, "m3")
        .targets(8, 0)
        .map((row) => table.record(row).name);

    expect(recipients(forward)).toEqual(recipients(backward));
    expect(recipients(forward)).toHaveLength(5);
    expect(recipients(forward)).not.toContain("m3");
  });

  it("always targets the ring successor first, so that every member is reachable", () => {
    expect(ringFrom(tableOf(names), "m0").toSorted()).toEqual(names.toSorted());
  });

  it("gains a target when the cluster size passes a power of two", () => {
    const table = tableOf(names.slice(0, 16));
    const tree = treeOf(table, "m3");
    expect(tree.targets(8, 0)).toHaveLength(4);

    table.setState(addTo(table, "m16"), "alive", 0);

    expect(tree.targets(8, 1_000)).toHaveLength(5);
  });

  it("skips dead members, and removes them when it is sorted again", () => {
    const table = tableOf(names);
    const tree = treeOf(table, "m3");
    const [first = 0] = tree.targets(8, 0);
    table.setState(first, "dead", 1);

    expect(tree.targets(8, 0)).not.toContain(first);
    expect(tree.targets(8, 1_000)).toHaveLength(5);
    expect(tree.targets(8, 1_000)).not.toContain(first);
  });

  it("matches a freshly built tree after any membership changes", async () => {
    const change = fc.record({
      number: fc.nat(60),
      kind: fc.constantFrom(
        "alive" as const,
        "dead" as const,
        "suspect" as const,
        "remove" as const,
      ),
    });
    await fc.assert(
      fc.property(fc.array(fc.array(change, { maxLength: 30 }), { maxLength: 8 }), (rounds) => {
        const table = tableOf(names);
        const tree = treeOf(table, "m3");
        for (const [round, changes] of rounds.entries()) {
          for (const { kind, number } of changes) applyChange(table, `m${number}`, kind, round);
          const nowMs = (round + 1) * 1_000;

          expect(tree.targets(64, nowMs)).toEqual(treeOf(table, "m3").targets(64, nowMs));
        }
      }),
    );

    function applyChange(
      table: MemberTable,
      name: string,
      kind: "alive" | "dead" | "suspect" | "remove",
      nowMs: number,
    ): void {
      const row = table.find(name);
      if (kind === "remove") {
        if (row !== undefined && name !== "m3") table.remove(row);
      } else if (row !== undefined) {
        table.setState(row, kind, nowMs);
      } else {
        table.setState(addTo(table, name), kind, nowMs);
      }
    }
  });

  /**
   * Simulates a broadcast from m3 and returns the recipient of every packet. Each member forwards
   * the broadcast to its subtree, except for those in `standardPeers`, which use standard gossip and
   * do not forward along the tree.
   *
   * A subtree can wrap around the ring, past m3. Those packets are returned as `wrapped`, and arrive
   * last, as duplicates. One that arrived first could make the tree miss members.
   */
  function broadcast(memberCount: number, standardPeers: readonly string[] = []) {
    const all = Array.from({ length: memberCount }, (_, index) => `m${index}`);
    const table = tableOf(all);
    for (const [index, name] of all.entries()) {
      const address = Uint8Array.of(10, 0, 0, index);
      table.setDescription(table.find(name) ?? 0, { address, port: 1, meta: none, versions: none });
    }
    const ring = ringFrom(table, "m3");
    const recipients: string[] = [];
    const wrapped: string[] = [];
    const relay = (name: string, reach: number): void => {
      for (const row of treeOf(table, name, standardPeers).targets(64, 0, reach, memberCount)) {
        const target = table.record(row).name;
        const wraps = ring.indexOf(target) < ring.indexOf(name);
        (wraps ? wrapped : recipients).push(target);
        const source = table.record(table.find(name) ?? 0).endpoint;
        const subtreeSize = treeOf(table, target, standardPeers).subtreeSizeFrom(source, 64, 0);
        expect(subtreeSize).toBeLessThan(Infinity);
        if (!wraps && !standardPeers.includes(target)) relay(target, subtreeSize);
      }
    };
    relay("m3", Infinity);
    return { others: all.filter((name) => name !== "m3"), recipients, wrapped };
  }

  it("reaches each member exactly once if the cluster size is a power of two", () => {
    const { others, recipients, wrapped } = broadcast(16);

    expect([...recipients, ...wrapped].toSorted()).toEqual(others.toSorted());
  });

  it("reaches every member with few duplicates for any set of standard-gossip peers", async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 4, max: 120 }),
        fc.uniqueArray(fc.nat(119), { maxLength: 120, size: "max" }),
        (memberCount, numbers) => {
          const standardPeers = numbers
            .filter((number) => number !== 3)
            .map((number) => `m${number}`);

          const { others, recipients, wrapped } = broadcast(memberCount, standardPeers);

          expect(recipients.toSorted()).toEqual(others.toSorted());
          expect(recipients.length + wrapped.length).toBeLessThan(1.5 * memberCount);
        },
      ),
      // A subtree that wraps around overlaps that of a standard-gossip peer.
      { examples: [[81, [49, 5]]] },
    );
  });

  it("covers the subtrees of standard-gossip peers only if it has log2(n) transmissions", () => {
    const all = Array.from({ length: 32 }, (_, index) => `m${index}`);
    const tree = treeOf(tableOf(all), "m3", all);

    expect(tree.targets(5, 0, Infinity, 64)).toHaveLength(31);
    expect(tree.targets(4, 0, Infinity, 64)).toHaveLength(4);
  });

  it("forwards to the whole ring if the sender is a standard-gossip peer", () => {
    const table = tableOf(["m3", "m4"]);
    const source = table.record(table.find("m4") ?? 0).endpoint;

    expect(treeOf(table, "m3").subtreeSizeFrom(source, 8, 0)).toBe(1);
    expect(treeOf(table, "m3", ["m3", "m4"]).subtreeSizeFrom(source, 8, 0)).toBe(Infinity);
  });

  it("elects the same collector everywhere: the first eager peer that is not suspect", () => {
    const table = tableOf(names);
    const collectorOf = (name: string, standardPeers: readonly string[] = []): string => {
      const row = treeOf(table, name, standardPeers).collector(0);
      return row === undefined ? "nobody" : table.record(row).name;
    };
    const first = collectorOf("m3");
    expect(collectorOf("m7")).toBe(first);

    const second = collectorOf("m3", [first]);
    table.setState(table.find(first) ?? 0, "suspect", 1);

    expect(second).not.toBe(first);
    expect(collectorOf("m7")).toBe(second);
    expect(collectorOf("m7", names)).toBe("nobody");
  });

  it("forwards to the whole ring if there are few transmissions or the sender is not a parent", () => {
    const tree = treeOf(tableOf(names), "m3");
    const stranger = { address: "10.9.9.9", port: 7946 };

    expect(tree.subtreeSizeFrom({ address: "127.0.0.1", port: 7946 }, 3, 0)).toBe(Infinity);
    expect(tree.subtreeSizeFrom(stranger, 8, 0)).toBe(Infinity);
    expect(treeOf(tableOf([]), "m3").subtreeSizeFrom(stranger, 8, 0)).toBe(Infinity);
  });

  it("keeps all direct targets even if they are standard-gossip peers", () => {
    const many = Array.from({ length: 1_000 }, (_, index) => `m${index}`);
    const table = tableOf(many);
    const directTargets = treeOf(table, "m3").targets(16, 0);

    const targets = treeOf(table, "m3", many).targets(16, 0);

    expect(targets).toHaveLength(16);
    expect(targets.slice(0, 10)).toEqual(directTargets);
  });

  it("keeps the local member's ring position while it is leaving", () => {
    const table = tableOf(names);
    const before = treeOf(table, "m3").targets(8, 0);

    table.setState(table.find("m3") ?? 0, "left", 1);

    expect(treeOf(table, "m3").targets(8, 0)).toEqual(before);
    expect(before).toHaveLength(5);
  });

  it("has no targets for a member that is not in its own table", () => {
    expect(treeOf(tableOf(names), "stranger").targets(8, 0)).toEqual([]);
  });
});
